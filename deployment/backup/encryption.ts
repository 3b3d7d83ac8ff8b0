/**
 * Encrypts backups in the age format (https://age-encryption.org/v1), so the `age` tool can decrypt them too.
 */
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { Decrypter, Encrypter, generateX25519Identity, identityToRecipient } from 'age-encryption'
import { ConfigError } from '../../lib/runtime/config.ts'
import { BackupError, describeError } from './backup-error.ts'
import { type Bytes, peek, startsWith } from './streams.ts'

export const ageMagic = 'age-encryption.org/'

/** Returns the encrypted stream. */
export type Encrypt = (plain: Bytes) => Bytes

export interface KeyOptions {
  /** A public key, `age1…`. */
  readonly recipient?: string | undefined
  /** Path of a file with private keys, one per line. */
  readonly identity?: string | undefined
  readonly passphraseFile?: string | undefined
}

export async function generateKey(): Promise<{ readonly identity: string; readonly recipient: string }> {
  const identity = await generateX25519Identity()
  return { identity, recipient: await identityToRecipient(identity) }
}

/** Tells public keys apart without revealing them. */
export const identifyKey = (recipient: string | undefined): string =>
  recipient === undefined ? 'none' : createHash('sha256').update(recipient).digest('hex').slice(0, 16)

/** Resolves with `undefined` if no key is given. Rejects with ConfigError. */
export async function loadEncryption({
  passphraseFile,
  recipient,
}: KeyOptions): Promise<Encrypt | undefined> {
  const encrypter = new Encrypter()
  if (passphraseFile !== undefined) encrypter.setPassphrase(await readPassphrase(passphraseFile))
  else if (recipient === undefined) return undefined
  else {
    try {
      encrypter.addRecipient(recipient)
    } catch {
      // The value is not repeated, because it may be the private key.
      throw new ConfigError([
        'the backup recipient must be a public key (age1…), as printed by martillo backup-key',
      ])
    }
  }
  return async function* (plain) {
    yield* fromWebStream(await encrypter.encrypt(toWebStream(plain)))
  }
}

/** Resolves with `undefined` if no key is given. Rejects with ConfigError. */
export async function loadDecrypter({
  identity,
  passphraseFile,
}: KeyOptions): Promise<Decrypter | undefined> {
  if (identity === undefined && passphraseFile === undefined) return undefined
  const decrypter = new Decrypter()
  if (passphraseFile !== undefined) decrypter.addPassphrase(await readPassphrase(passphraseFile))
  if (identity === undefined) return decrypter
  const keys = (await readKeyFile(identity)).match(/^AGE-SECRET-KEY-\S+/gm) ?? []
  const fault = new ConfigError([
    `${identity} has no valid private key (a line that starts with AGE-SECRET-KEY-)`,
  ])
  if (keys.length === 0) throw fault
  try {
    for (const key of keys) decrypter.addIdentity(key)
  } catch {
    throw fault
  }
  return decrypter
}

/** Passes a stream that is not encrypted through unchanged. */
export async function* decrypt(source: Bytes, decrypter: Decrypter | undefined): Bytes {
  const { all, head } = await peek(source, ageMagic.length)
  if (!startsWith(head, ageMagic)) return yield* all
  if (decrypter === undefined)
    throw new ConfigError(['the backup is encrypted: give --identity FILE or --passphrase-file FILE'])
  const plain = await decrypter.decrypt(toWebStream(all)).catch((cause: unknown) => {
    const text = `the key or passphrase is wrong, or the backup is damaged (${describeError(cause)})`
    throw new BackupError(text, { cause })
  })
  yield* fromWebStream(plain)
}

/** Reads ahead by one chunk at most. */
const toWebStream = (source: Bytes): ReadableStream<Uint8Array> =>
  Readable.toWeb(Readable.from(source, { highWaterMark: 1 })) as ReadableStream<Uint8Array>

/** A web stream's own iterator has no `throw`, so `yield*` on it would replace a reader's error with a TypeError. */
async function* fromWebStream(stream: Bytes): Bytes {
  for await (const chunk of stream) yield chunk
}

async function readPassphrase(path: string): Promise<string> {
  const [passphrase = ''] = (await readKeyFile(path)).split(/\r?\n/)
  if (passphrase === '')
    throw new ConfigError([`the first line of ${path} must be the passphrase, but it is empty`])
  return passphrase
}

async function readKeyFile(path: string): Promise<string> {
  try {
    return (await readFile(path, 'utf8')).replace(/^\uFEFF/, '')
  } catch (error) {
    throw new ConfigError([`cannot read ${path}: ${describeError(error)}`])
  }
}
