# Stores uploaded pictures on one volume that all servers mount. ReadWriteOnce works while they run on one machine.
# With several machines, patch the claim to ReadWriteMany, or use a bucket as uat and prd do.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - claim.yaml
patches:
  - target:
      kind: Deployment
      name: martillo-server
    patch: |-
      - op: add
        path: /spec/template/spec/volumes/-
        value:
          name: pictures
          persistentVolumeClaim:
            claimName: martillo-pictures
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value:
          name: pictures
          mountPath: /pictures
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: MARTILLO_PICTURES
          value: /pictures/uploads
