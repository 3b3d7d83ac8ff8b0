# The queue is Amazon SQS. The overlay names it (SQS_QUEUE_URL) and the roles that may use it: no keys are kept here.
# The queue and its dead-letter queue are made once: `martillo create-queues`, with the rights to do so.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
patches:
  # Servers send, notifiers receive, delete and dead-letter; docs/operating/queue.md lists the permissions.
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
