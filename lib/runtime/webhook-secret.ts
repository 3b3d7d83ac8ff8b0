/** Reads the secret of a Standard Webhooks signature as people really write it. */
import { Webhook } from 'standardwebhooks'

/**
 * `standardwebhooks` refuses base64 with missing padding or a spare character, which a copied secret or a generated password can have.
 * `Buffer` accepts both, so the secret is decoded with it and encoded again.
 */
export const openWebhook = (secret: string): Webhook =>
  new Webhook(Buffer.from(secret.trim().replace(/^whsec_/, ''), 'base64').toString('base64'))
