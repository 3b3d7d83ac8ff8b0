# The five after-sale services. List this before cluster-tls. Databases and the Secret are yours: see docs/guides/after-sale.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - orders.yaml
  - payments.yaml
  - distribution.yaml
  - delivery.yaml
  - reporting.yaml
  - network-policies.yaml
configMapGenerator:
  - name: martillo-after-sale
    literals:
      - MARTILLO_AFTER_SALE_SERVICES=orders=http://martillo-orders:7200,payments=http://martillo-payments:7200,distribution=http://martillo-distribution:7200,delivery=http://martillo-delivery:7200,reporting=http://martillo-reporting:7200
      # Replace these in your overlay.
      - MARTILLO_PAYMENTS_URL=https://payments.invalid
      - MARTILLO_DISTRIBUTION_URL=https://warehouse.invalid
      - MARTILLO_DELIVERY_URL=https://carrier.invalid
patches:
  - path: pod.yaml
    target:
      kind: Deployment
      labelSelector: martillo/tier=after-sale
  - target:
      kind: Deployment
      name: martillo-server
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/envFrom/-
        value:
          configMapRef:
            name: martillo-after-sale
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: MARTILLO_AFTER_SALE_TOKEN
          valueFrom:
            secretKeyRef:
              name: martillo-after-sale
              key: token
