apiVersion: apps/v1
kind: Deployment
metadata:
  name: martillo-delivery
  labels: &labels
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: delivery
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
          args: [delivery]
          env:
            - name: MARTILLO_DELIVERY_DATABASE_URL
              valueFrom:
                secretKeyRef:
                  name: martillo-after-sale
                  key: delivery-database-url
            - name: MARTILLO_PARTIES_TOKEN
              valueFrom:
                secretKeyRef:
                  name: martillo-after-sale
                  key: parties-token
---
apiVersion: v1
kind: Service
metadata:
  name: martillo-delivery
spec:
  selector:
    app.kubernetes.io/name: martillo
    app.kubernetes.io/component: delivery
  ports:
    - name: service
      port: 7200
      targetPort: service
