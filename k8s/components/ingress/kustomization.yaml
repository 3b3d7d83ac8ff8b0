# Routes clients through ingress-nginx, for minikube. That controller is retired, so use the component `gateway` elsewhere.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - ingress.yaml
  - network-policy.yaml
