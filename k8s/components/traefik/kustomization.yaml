# Routes clients through Traefik, as minikube's addon installs it. Patch the network policy if Traefik runs in another namespace.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - ingress.yaml
  - network-policy.yaml
