apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: martillo-otlp
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: martillo
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 4318
