# Lets every role reach an OpenTelemetry collector in the namespace `monitoring` (OTLP over HTTP). Nothing is sent until the overlay
# sets OTEL_EXPORTER_OTLP_ENDPOINT or OTEL_EXPORTER_OTLP_LOGS_ENDPOINT. Patch the policy for a collector elsewhere.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
