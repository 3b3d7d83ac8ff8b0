/**
 * The keys that sign webhooks.
 *
 * Each buyer's secret is derived from the deployment's webhook key, so nothing has to be stored or
 * distributed per buyer. One buyer's secret reveals nothing about other secrets or about the key.
 * Source: Standard Webhooks, "Signature scheme" (24 to 64 bytes, `whsec_` and base64); docs/internals/spec.md
 * NOTE6.
 */
import { createHmac, randomBytes } from 'node:crypto'
import {
  closeSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  unlinkSync,
  writeSync,
} from 'node:fs'
import { dirname } from 'node:path'

const keyBytes = 32

/**
 * The key file is missing or invalid. An operator must repair it, because a new key would break every
 * receiver.
 */
class WebhookKeyError extends Error {
  readonly code = 'webhook_key_invalid'
  readonly retryable = false
}

/** The deployment's webhook key, 32 bytes. */
export type WebhookKey = Buffer

/**
 * Derives a secret: `whsec_` and the base64 of HMAC-SHA256(key, signer). `signer` is the buyer's id, or the
 * result of `signerOf` for an additional webhook.
 */
export function webhookSecretOf(key: WebhookKey, signer: string): string {
  return `whsec_${createHmac('sha256', key).update(signer, 'utf8').digest('base64')}`
}

/**
 * Derives the webhook key from the JWT secret, for deployments without a key file. All processes get the same
 * key, so the secrets that servers give to buyers match the notifiers' signatures. The key reveals nothing
 * about the JWT secret.
 */
export function webhookKeyFromTokens(jwtSecret: string): WebhookKey {
  return createHmac('sha256', Buffer.from(jwtSecret, 'base64url'))
    .update('martillo webhooks', 'utf8')
    .digest()
}

/**
 * Reads the key from a file (32 bytes in base64). If the file is missing, calls `made` and creates it with
 * mode 0600. All notifiers of a deployment must share the file. Throws `WebhookKeyError` if its content is
 * invalid.
 */
export function loadWebhookKey(path: string, made: () => void = () => undefined): WebhookKey {
  const found = readKey(path)
  if (found !== undefined) return found
  made()
  mkdirSync(dirname(path), { recursive: true })
  // Write a temporary file and link it into place. A crash then leaves no partial key, and if two processes
  // start together, one wins.
  const draft = `${path}.${randomBytes(6).toString('hex')}`
  const file = openSync(draft, 'wx', 0o600)
  try {
    writeSync(file, `${randomBytes(keyBytes).toString('base64')}\n`)
    fsyncSync(file)
    linkSync(draft, path)
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error
  } finally {
    closeSync(file)
    unlinkSync(draft)
  }
  const key = readKey(path)
  if (key === undefined)
    throw new WebhookKeyError(
      `${path} disappeared just after it was created: check whether another program clears this folder`,
    )
  return key
}

/** Reads the key without creating one. Throws `WebhookKeyError` if the file is missing. */
export function existingWebhookKey(path: string): WebhookKey {
  const key = readKey(path)
  if (key === undefined)
    throw new WebhookKeyError(
      `there is no webhook key at ${path}: check that this is the server's data directory`,
    )
  return key
}

function readKey(path: string): WebhookKey | undefined {
  let text: string
  try {
    text = readFileSync(path, 'utf8')
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined
    throw error
  }
  const key = Buffer.from(text.trim(), 'base64')
  if (key.length !== keyBytes)
    throw new WebhookKeyError(`${path} does not hold a webhook key (32 bytes in base64)`)
  return key
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code
}
