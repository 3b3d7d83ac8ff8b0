# Reads the webhook signing key from `webhook-key` in martillo-secrets instead of deriving it from the token key.
# Add this before you rotate the token key (docs/operating/running.md), and keep it afterwards.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: martillo-settings
    behavior: merge
    literals:
      - MARTILLO_WEBHOOK_KEY_FILE=/etc/martillo/webhooks/webhook-key
patches:
  - target:
      kind: Deployment
      name: martillo-(server|notifier)
    patch: |-
      - op: add
        path: /spec/template/spec/volumes/-
        value:
          name: webhook-key
          secret:
            secretName: martillo-secrets
            defaultMode: 0440
            items:
              - key: webhook-key
                path: webhook-key
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value:
          name: webhook-key
          mountPath: /etc/martillo/webhooks
          readOnly: true
