apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: martillo
spec:
  ingressClassName: traefik
  rules:
    - host: subastas.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: martillo-server
                port:
                  name: http
