# Lets `npm run k8s:chaos` kill processes and receive webhooks. It needs the component `local-queue`, and is not for production.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policies.yaml
configMapGenerator:
  - name: martillo-settings
    behavior: merge
    literals:
      - MARTILLO_WEBHOOK_PRIVATE_ADDRESSES=allow
patches:
  # Deleting a Pod sends SIGTERM first, even with --force, and process 1 ignores a SIGKILL from its own container.
  # In a shared process namespace, Martillo is not process 1.
  - target:
      group: apps
      name: martillo-(state|monitor|server|notifier)
    patch: |-
      - op: add
        path: /spec/template/spec/shareProcessNamespace
        value: true
  # The receiver of the webhooks runs in the queue's Pod.
  - target:
      kind: Deployment
      name: martillo-queue
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/resources/limits/memory
        value: 512Mi
