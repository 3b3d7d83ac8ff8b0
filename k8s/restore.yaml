# Restores one state node from a backup into its empty volume. docs/operating/running.md replaces the words in capitals.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-martillo-state-NODE
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
# A Job cannot be changed, so this is a template that never runs by itself. Start it with `kubectl create job --from`.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: martillo-restore-NODE
  labels: &labels
    app.kubernetes.io/component: restore
spec:
  suspend: true
  schedule: "@yearly"
  jobTemplate:
    metadata:
      labels: *labels
    spec:
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: restore
              image: IMAGE
              args:
                - restore
                - /backups/FILE
                - --data=/data
                # --live if this cluster replaces the original, or --drill for a trial.
                - --PURPOSE
                # - --identity=/etc/martillo/backup-key/identity
                - --cluster=CLUSTER
                - --node-id=NODE
                - --members=1=martillo-state-1:7000,2=martillo-state-2:7000,3=martillo-state-3:7000
              terminationMessagePolicy: FallbackToLogsOnError
              resources:
                requests:
                  cpu: 500m
                  memory: 1Gi
                limits:
                  memory: 2Gi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: data
                  mountPath: /data
                - name: backups
                  mountPath: /backups
                  readOnly: true
                - name: backup-key
                  mountPath: /etc/martillo/backup-key
                  readOnly: true
          volumes:
            - name: data
              persistentVolumeClaim:
                claimName: data-martillo-state-NODE
            - name: backups
              persistentVolumeClaim:
                claimName: martillo-backups
            # The private key, for an encrypted backup.
            - name: backup-key
              secret:
                secretName: martillo-backup-key
                defaultMode: 0440
                optional: true
