/**
 * The members' key, and everything that is derived from it.
 *
 * It comes with the join and lives in `member.json`, which no backup holds. Each purpose has a key of its own, so that
 * an invitation reveals nothing about the port or the record.
 */
import { createCipheriv, createDecipheriv, createECDH, createHmac, type ECDH, randomBytes } from 'node:crypto'

const nonceBytes = 12
const tagBytes = 16

export const createMemberKey = (): string => randomBytes(32).toString('base64url')

const derive = (key: string, purpose: string): Buffer =>
  createHmac('sha256', Buffer.from(key, 'base64url')).update(`martillo members ${purpose}`).digest()

/** A public name for the key. */
export const nameKey = (key: string): string => derive(key, 'name').toString('hex', 0, 6)

export const derivePortKey = (key: string): Buffer => derive(key, 'port')

export const deriveInvitationKey = (key: string, id: string): Buffer => derive(key, `invitation ${id}`)

/** Encrypts one version of the shared record. */
export function seal(key: string, version: number, text: string): string {
  const nonce = randomBytes(nonceBytes)
  const cipher = createCipheriv('aes-256-gcm', derive(key, 'record'), nonce).setAAD(Buffer.from(`${version}`))
  const encrypted = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()])
  return `${nameKey(key)}.${Buffer.concat([nonce, cipher.getAuthTag(), encrypted]).toString('base64url')}`
}

/** Returns `undefined` if none of the keys sealed it. Throws if it was changed. */
export function unseal(keys: readonly string[], version: number, sealed: string): string | undefined {
  const [keyName, encoded = ''] = sealed.split('.')
  const key = keys.find((one) => nameKey(one) === keyName)
  if (key === undefined) return undefined

  const bytes = Buffer.from(encoded, 'base64url')
  const decipher = createDecipheriv('aes-256-gcm', derive(key, 'record'), bytes.subarray(0, nonceBytes))
  decipher.setAAD(Buffer.from(`${version}`)).setAuthTag(bytes.subarray(nonceBytes, nonceBytes + tagBytes))
  return Buffer.concat([decipher.update(bytes.subarray(nonceBytes + tagBytes)), decipher.final()]).toString()
}

/** A pair with which one run of a member receives new keys. Its private half is never stored. */
export function createKeyPair(): ECDH {
  const pair = createECDH('prime256v1')
  pair.generateKeys()
  return pair
}

export const formatPublicKey = (pair: ECDH): string => pair.getPublicKey('base64url')

/** Encrypts a key so that only the holder of one pair can read it. */
export function wrapKey(key: string, publicKey: string): string {
  const sender = createKeyPair()
  const secret = sender.computeSecret(publicKey, 'base64url', 'base64url')
  return `${formatPublicKey(sender)} ${seal(secret, 0, key)}`
}

/** Returns `undefined` if the key was wrapped for another pair. */
export function unwrapKey(wrapped: string, pair: ECDH): string | undefined {
  const [sender = '', sealed = ''] = wrapped.split(' ')
  return unseal([pair.computeSecret(sender, 'base64url', 'base64url')], 0, sealed)
}
