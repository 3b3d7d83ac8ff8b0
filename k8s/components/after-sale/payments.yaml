apiVersion: apps/v1
kind: Deployment
metadata:
  name: martillo-payments
  labels: &labels
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: payments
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
          args: [payments]
          env:
            - name: MARTILLO_PAYMENTS_DATABASE_URL
              valueFrom:
                secretKeyRef:
                  name: martillo-after-sale
                  key: payments-database-url
            - name: MARTILLO_PARTIES_TOKEN
              valueFrom:
                secretKeyRef:
                  name: martillo-after-sale
                  key: parties-token
---
apiVersion: v1
kind: Service
metadata:
  name: martillo-payments
spec:
  selector:
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: payments
  ports:
    - name: service
      port: 7200
      targetPort: service
