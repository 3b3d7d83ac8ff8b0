# Routes clients through the Gateway API, instead of the component `ingress`. Set the class to match your implementation.
# The network policy admits Envoy Gateway's namespace, so patch it if your proxies run elsewhere.
# With Envoy Gateway, add the component `envoy`, or it stops at 1,024 open pages.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - gateway.yaml
  - network-policy.yaml
