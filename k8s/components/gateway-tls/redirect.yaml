# The solver's own route matches an exact path, so it takes precedence over this redirect.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: martillo-redirect
spec:
  parentRefs:
    - name: martillo
      sectionName: http
  rules:
    - filters:
        - type: RequestRedirect
          requestRedirect:
            scheme: https
            statusCode: 301
