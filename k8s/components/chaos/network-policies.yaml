apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: martillo-chaos-receiver
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: martillo
      app.kubernetes.io/component: queue
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: martillo
              app.kubernetes.io/component: notifier
      ports:
        - port: 4567
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: martillo-chaos-webhooks
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: martillo
      app.kubernetes.io/component: notifier
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: martillo
              app.kubernetes.io/component: queue
      ports:
        - port: 4567
