# Lets the state nodes ship a continuous backup to S3 (docs/operating/backup.md). Set MARTILLO_BACKUP_TO in the overlay, and
# replace the example role.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
patches:
  - target:
      kind: ServiceAccount
      name: martillo-state
    patch: |-
      - op: add
        path: /metadata/annotations
        value:
          eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/martillo-state
