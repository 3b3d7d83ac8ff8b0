# By default, each proxy allows 1,024 connections and requests to the servers, and every open page holds one of each.
# These limits match the 50,000 client connections at which a proxy itself stops.
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: BackendTrafficPolicy
metadata:
  name: martillo
spec:
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      name: martillo
  circuitBreaker:
    maxConnections: 50000
    maxParallelRequests: 50000
    # A whole room reconnects together after a failure.
    maxPendingRequests: 50000
  # A server closes an idle connection after about 10 s, and a request that leaves on it at that moment is lost.
  timeout:
    http:
      connectionIdleTimeout: 5s
---
# The default is one proxy, whose loss would cut off every bidder.
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyProxy
metadata:
  name: martillo
spec:
  provider:
    type: Kubernetes
    kubernetes:
      envoyDeployment:
        replicas: 3
        pod:
          topologySpreadConstraints:
            - topologyKey: kubernetes.io/hostname
              maxSkew: 1
              whenUnsatisfiable: ScheduleAnyway
              labelSelector:
                matchLabels:
                  gateway.envoyproxy.io/owning-gateway-name: martillo
              matchLabelKeys: [gateway.envoyproxy.io/owning-gateway-namespace, pod-template-hash]
      envoyPDB:
        minAvailable: 2
