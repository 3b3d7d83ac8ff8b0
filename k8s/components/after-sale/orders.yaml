apiVersion: apps/v1
kind: Deployment
metadata:
  name: martillo-orders
  labels: &labels
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: orders
    martillo/tier: after-sale
spec:
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      containers:
        - name: service
          args: [orders]
          env:
            - name: MARTILLO_ORDERS_DATABASE_URL
              valueFrom:
                secretKeyRef:
                  name: martillo-after-sale
                  key: orders-database-url
          volumeMounts:
            - name: secrets
              mountPath: /etc/martillo/secrets
              readOnly: true
      volumes:
        - name: secrets
          secret:
            secretName: martillo-secrets
            defaultMode: 0440
            items:
              - key: cluster-secret
                path: cluster-secret
---
apiVersion: v1
kind: Service
metadata:
  name: martillo-orders
spec:
  selector:
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: orders
  ports:
    - name: service
      port: 7200
      targetPort: service
