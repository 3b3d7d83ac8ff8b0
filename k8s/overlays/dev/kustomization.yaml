# For a single machine such as minikube: small resource requests, publicly known secrets, and an in-cluster queue.
#   docker build -t martillo:dev . && docker build --target queue -t martillo-queue:dev .
#   kubectl apply -k k8s/overlays/dev
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: martillo-dev
resources: [../../base]
components:
  - ../../components/traefik
  - ../../components/local-queue
  - ../../components/pictures-volume
  - ../../components/otlp
  - ../../components/mail
  - ../../components/stripe
images:
  - name: martillo
    newTag: dev
  - name: martillo-queue
    newTag: dev
configMapGenerator:
  - name: martillo-settings
    behavior: merge
    literals:
      - MARTILLO_CLUSTER=martillo-dev
      - MARTILLO_PUBLIC_URL=http://martillo.test
      # All Pods share one machine, so each may have to wait for the CPU.
      - MARTILLO_TIMEOUT_SCALE=5
secretGenerator:
  - name: martillo-secrets
    literals:
      - cluster-secret=for-a-cluster-on-this-machine-alone-0001
      - jwt-secret=Zm9yLWEtY2x1c3Rlci1vbi10aGlzLW1hY2hpbmUtYWxvbmUtMDAwMQ
patches:
  - path: one-machine.yaml
  - path: small.yaml
  # Links use a reserved name, which can never lead to somebody else's site. The component's own host name works too.
  - target:
      kind: Ingress
      name: martillo
    patch: |-
      - op: copy
        from: /spec/rules/0
        path: /spec/rules/-
      - op: replace
        path: /spec/rules/1/host
        value: martillo.test
  # The same with the component `gateway` in place of `traefik`.
  - target:
      kind: Gateway
      name: martillo
    patch: |-
      - op: remove
        path: /spec/listeners/0/hostname
  - target:
      kind: HTTPRoute
      name: martillo
    patch: |-
      - op: add
        path: /spec/hostnames/-
        value: martillo.test
