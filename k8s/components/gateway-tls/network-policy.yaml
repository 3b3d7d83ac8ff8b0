# cert-manager starts its HTTP-01 solver in this namespace, where the default policy would block it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: martillo-acme-solver
spec:
  podSelector:
    matchLabels:
      acme.cert-manager.io/http01-solver: "true"
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: envoy-gateway-system
      ports:
        - port: 8089
