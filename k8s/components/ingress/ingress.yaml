apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: martillo
  annotations:
    # Sockets are pinged after 15 s of silence, so a live socket never reaches these timeouts.
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
    nginx.ingress.kubernetes.io/proxy-send-timeout: "3600"
    nginx.ingress.kubernetes.io/proxy-body-size: 12m
    nginx.ingress.kubernetes.io/proxy-connect-timeout: "2"
spec:
  ingressClassName: nginx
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
