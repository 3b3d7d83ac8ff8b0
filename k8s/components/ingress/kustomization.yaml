# Routes clients through ingress-nginx, for clusters that still run it. That controller is retired, so prefer `gateway` or `traefik`.
# Set `upstream-keepalive-timeout: "5"` in the controller's ConfigMap, so that it closes idle connections before the servers do.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - ingress.yaml
  - network-policy.yaml
