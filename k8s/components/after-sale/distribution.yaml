apiVersion: apps/v1
kind: Deployment
metadata:
  name: martillo-distribution
  labels: &labels
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: distribution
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
          args: [distribution]
          env:
            - name: MARTILLO_DISTRIBUTION_DATABASE_URL
              valueFrom:
                secretKeyRef:
                  name: martillo-after-sale
                  key: distribution-database-url
            - name: MARTILLO_PARTIES_TOKEN
              valueFrom:
                secretKeyRef:
                  name: martillo-after-sale
                  key: parties-token
---
apiVersion: v1
kind: Service
metadata:
  name: martillo-distribution
spec:
  selector:
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: distribution
  ports:
    - name: service
      port: 7200
      targetPort: service
