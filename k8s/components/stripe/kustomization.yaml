# Lets servers and the payments service reach Stripe. A network policy cannot name a host, so this opens port 443 of every
# public address. Put MARTILLO_STRIPE_KEY and MARTILLO_STRIPE_WEBHOOK_SECRET into the Secret martillo-secret-settings.
# Servers also need this component to send texts through Twilio.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
