apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: martillo-letsencrypt
spec:
  acme:
    server: https://acme-v02.api.letsencrypt.org/directory
    privateKeySecretRef:
      name: martillo-letsencrypt
    solvers:
      - http01:
          gatewayHTTPRoute:
            serviceType: ClusterIP
            parentRefs:
              - kind: Gateway
                name: martillo
                sectionName: http
