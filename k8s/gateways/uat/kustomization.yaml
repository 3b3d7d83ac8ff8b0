# The HTTPS entry point of k8s/overlays/uat. It is applied separately, because it needs the Gateway API and cert-manager.
# The host name must match MARTILLO_PUBLIC_URL in the overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: martillo-uat
components:
  - ../../components/gateway
  - ../../components/gateway-tls
  - ../../components/envoy
patches:
  - target:
      kind: Gateway
      name: martillo
    patch: |-
      - op: replace
        path: /spec/listeners/0/hostname
        value: uat.subastas.com
      - op: replace
        path: /spec/listeners/1/hostname
        value: uat.subastas.com
  - target:
      kind: HTTPRoute
      name: martillo
    patch: |-
      - op: replace
        path: /spec/hostnames/0
        value: uat.subastas.com
