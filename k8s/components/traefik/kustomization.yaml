# Routes clients through Traefik, as minikube's addon installs it. Patch the network policy if Traefik runs in another namespace.
# Start Traefik with `--serversTransport.forwardingTimeouts.idleConnTimeout=5s`, so that it closes idle connections before the servers do.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - ingress.yaml
  - network-policy.yaml
