# For the Prometheus operator and Grafana's dashboard sidecar, in the namespace `monitoring` (another one: patch the
# network policy). Each alert has an entry in docs/operating/alerts.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - pod-monitor.yaml
  - alerts.yaml
  - network-policy.yaml
configMapGenerator:
  - name: martillo-dashboard
    files: [dashboard.json]
    options:
      disableNameSuffixHash: true
      labels:
        grafana_dashboard: "1"
