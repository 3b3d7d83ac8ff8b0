# Acceptance: as production is, smaller. The image is written by `scripts/promote.ts` alone. Secrets are made once (docs/operating/running.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: martillo-uat
resources: [../../base]
components:
  - ../../components/ingress
  - ../../components/ingress-tls
  - ../../components/sqs
  - ../../components/backup
  # These need what a cluster may not have yet: cert-manager, and the Prometheus operator.
  # - ../../components/cluster-tls
  # - ../../components/monitoring
  # After the first start:
  # - ../../components/begun
images:
  - name: martillo
    newName: registry.example.com/martillo
    # Of no image: nothing was promoted yet.
    digest: sha256:0000000000000000000000000000000000000000000000000000000000000000
configMapGenerator:
  - name: martillo-settings
    behavior: merge
    literals:
      - MARTILLO_CLUSTER=martillo-uat
      - SQS_QUEUE_URL=https://sqs.eu-west-1.amazonaws.com/111122223333/uat-notification-events.fifo
patches:
  - target:
      kind: Ingress
      name: martillo
    patch: |-
      - op: replace
        path: /spec/rules/0/host
        value: uat.subastas.com
      - op: replace
        path: /spec/tls/0/hosts/0
        value: uat.subastas.com
