# Lets servers reach a mail server on the internet, on the submission ports. Notifiers may already reach any public address.
# Patch the policy for a relay in a private network.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
