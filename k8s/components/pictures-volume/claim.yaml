apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: martillo-pictures
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 11Gi
