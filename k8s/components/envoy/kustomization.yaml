# Sizes Envoy Gateway for a full room. List it after the component `gateway`, and leave it out for another implementation.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - envoy.yaml
patches:
  - target:
      kind: Gateway
      name: martillo
    patch: |-
      - op: add
        path: /spec/infrastructure
        value:
          parametersRef:
            group: gateway.envoyproxy.io
            kind: EnvoyProxy
            name: martillo
