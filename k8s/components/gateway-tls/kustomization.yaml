# Adds HTTPS to the component `gateway`, with a Let's Encrypt certificate, and redirects plain HTTP.
# Needs cert-manager 1.15 or later with its Gateway API support switched on.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - issuer.yaml
  - redirect.yaml
  - network-policy.yaml
patches:
  - target:
      kind: Gateway
      name: martillo
    patch: |-
      - op: add
        path: /metadata/annotations
        value:
          cert-manager.io/issuer: martillo-letsencrypt
      - op: add
        path: /spec/listeners/-
        value:
          name: https
          protocol: HTTPS
          port: 443
          hostname: subastas.com
          tls:
            mode: Terminate
            certificateRefs:
              - name: martillo-gateway-tls
  - target:
      kind: HTTPRoute
      name: martillo
    patch: |-
      - op: replace
        path: /spec/parentRefs/0/sectionName
        value: https
