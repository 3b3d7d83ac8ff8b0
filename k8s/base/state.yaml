# The state cluster: three nodes that hold everything. Each has its number, its volume and its name for good.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: martillo-state
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: martillo-state
  labels: &labels
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: state
spec:
  clusterIP: None
  # Founders must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: *labels
  ports:
    - name: state
      port: 7000
      targetPort: state
    - name: health
      port: 9090
      targetPort: health
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: martillo-state
  labels: &labels
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: state
spec:
  serviceName: martillo-state
  replicas: 3
  # Nodes are numbered from 1, as pods are: martillo-state-1 is node 1.
  ordinals:
    start: 1
  # A new cluster begins when all founders have met: none may wait until another one is ready.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      serviceAccountName: martillo-state
      automountServiceAccountToken: false
      # Otherwise Kubernetes sets MARTILLO_STATE_1_PORT and the like, which are no settings: no role starts with them.
      enableServiceLinks: false
      # A node that stops hands over what it leads within 2 s, and closes its store.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # Two nodes on one machine would be lost together.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: *labels
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: *labels
      containers:
        - name: state
          image: martillo
          args: [state]
          envFrom:
            - configMapRef:
                name: martillo-settings
            - secretRef:
                name: martillo-secret-settings
                optional: true
          env:
            - name: MARTILLO_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: MARTILLO_PORT
              value: "7000"
            # The rest is for what the store keeps in memory outside of the heap.
            - name: NODE_OPTIONS
              value: --max-old-space-size-percentage=60
          ports:
            - name: state
              containerPort: 7000
            - name: health
              containerPort: 9090
          # Its port opens when the state is loaded: an hour for a log that is long.
          startupProbe:
            httpGet:
              path: /livez
              port: health
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet:
              path: /livez
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready for 10 s without a pause, so that a node has caught up before a roll stops the next one.
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 2
            timeoutSeconds: 2
            successThreshold: 5
            failureThreshold: 2
          # The last line of a pod that ended says why, and what to do: `kubectl describe pod` shows it.
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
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
            - name: secrets
              mountPath: /etc/martillo/secrets
              readOnly: true
      volumes:
        # Read again every second, so that the secret can change while all runs.
        - name: secrets
          secret:
            secretName: martillo-secrets
            defaultMode: 0440
            items:
              - key: cluster-secret
                path: cluster-secret
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
---
# Of three nodes, and of five, one may be away by plan: a majority stays, and one more may fail.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: martillo-state
  labels: &labels
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: state
spec:
  maxUnavailable: 1
  selector:
    matchLabels: *labels
