/** Reads the secret of a Standard Webhooks signature as people really write it. */
import { Webhook } from 'standardwebhooks'

/** The library accepts only exact base64, but a secret easily loses its `=`, or is a generated password of any length. */
export const openWebhook = (secret: string): Webhook =>
  new Webhook(Buffer.from(secret.trim().replace(/^whsec_/, ''), 'base64').toString('base64'))
