apiVersion: apps/v1
kind: Deployment
metadata:
  name: martillo-reporting
  labels: &labels
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: reporting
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
          args: [reporting]
          env:
            - name: MARTILLO_REPORTING_DATABASE_URL
              valueFrom:
                secretKeyRef:
                  name: martillo-after-sale
                  key: reporting-database-url
---
apiVersion: v1
kind: Service
metadata:
  name: martillo-reporting
spec:
  selector:
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: reporting
  ports:
    - name: service
      port: 7200
      targetPort: service
