# Uses Amazon SQS. The overlay sets SQS_QUEUE_URL and the IAM roles, so no access keys are stored here.
# Create the queue and its dead-letter queue once with `martillo create-queues`, using credentials that allow it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
patches:
  # Servers send, notifiers receive, delete and dead-letter; docs/operating/cluster.md lists the permissions.
  - target:
      kind: ServiceAccount
      name: martillo-server
    patch: |-
      - op: add
        path: /metadata/annotations
        value:
          eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/martillo-server
  - target:
      kind: ServiceAccount
      name: martillo-notifier
    patch: |-
      - op: add
        path: /metadata/annotations
        value:
          eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/martillo-notifier
