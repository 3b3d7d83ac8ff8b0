apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: martillo-clients
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: martillo
      app.kubernetes.io/component: server
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: traefik
      ports:
        - port: http
