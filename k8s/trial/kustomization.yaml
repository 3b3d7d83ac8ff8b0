# The overlay `dev`, prepared for `npm run k8s:chaos`. `npm run k8s:minikube` applies it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: martillo-dev
resources: [../overlays/dev]
components: [../components/chaos]
