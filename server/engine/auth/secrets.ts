/**
 * Manages the secret files in the data folder: the token signing key, and the operator's token for the local
 * CLI.
 *
 * Each file is written under a temporary name and then linked or renamed, so it is either complete or absent.
 * Only its owner can read it (0600). Two processes that start concurrently get the same key.
 * Source: docs/internals/spec.md AUTH1, AUTH8, AUTH16.
 */
import { randomBytes } from 'node:crypto'
import { link, mkdir, open, readFile, rename, stat, unlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { momentOf } from '../config.ts'
import type { HouseSecrets, Tokens } from './auth.ts'
import { operatorId } from './caller.ts'

/** File names in the data folder. */
export const secretFile = 'jwt.secret'
export const operatorFile = 'operator.token'
const secretBytes = 32
const operatorTtlSeconds = 366 * 24 * 60 * 60
const renewBeforeMs = 30 * 24 * 60 * 60 * 1000

export class SecretFileError extends Error {
  readonly code = 'secret_file_unusable'
  readonly retryable = false
}

/*
 * The lines of jwt.secret:
 *   KEY                  the signing key, in base64url
 *   KEY 2027-03-01T…Z    only after a rotation: the previous key, and until when its tokens are accepted
 */

/** Reads the keys. Rejects if the file is missing. */
export async function readSecrets(path: string): Promise<HouseSecrets> {
  const text = await readIfThere(path)
  if (text === undefined) throw new SecretFileError(`${path} no longer exists`)
  return secretsOf(path, text)
}

/** Reads the keys, and creates the file on the first start. */
export async function keepSecret(path: string, logger: Logger): Promise<HouseSecrets> {
  const found = await readIfThere(path)
  if (found === undefined) {
    const made = await writeAside(path, `${newSecret()}\n`)
    try {
      await link(made, path)
    } catch (error) {
      if (codeOf(error) !== 'EEXIST') throw error
    } finally {
      await unlink(made)
    }
    // An existing operator's token means that there was an earlier key, whose tokens are now invalid.
    const isFirst = (await readIfThere(join(dirname(path), operatorFile))) === undefined
    if (isFirst) logger.info('token_secret_made', { path })
    else
      logger.warn('token_secret_lost', {
        path,
        effect: 'a new secret was created, so all existing tokens are invalid',
      })
  } else if (process.platform !== 'win32' && ((await stat(path)).mode & 0o077) !== 0)
    logger.warn('token_secret_readable_by_others', { path })
  return secretsOf(path, await readFile(path, 'utf8'))
}

/**
 * Rotates the signing key in the file, from which a running server picks it up. Tokens of the previous key
 * stay valid until `untilMs`, and 0 invalidates them immediately. Unless they are invalidated, rejects while
 * the tokens of an even older key are still valid, because that key would be dropped.
 */
export async function changeSecret(path: string, untilMs: number, nowMs: number): Promise<void> {
  const text = await readIfThere(path)
  if (text === undefined)
    throw new SecretFileError(`there is no ${path}: use the data directory of a server that has been started`)
  const { other } = secretsOf(path, text)
  if (untilMs > nowMs && other !== undefined && other.untilMs > nowMs)
    throw new SecretFileError(
      `tokens signed with the previous key are valid until ${new Date(other.untilMs).toISOString()}: change the key after that, or invalidate them with --keep-days 0`,
    )
  const [known = ''] = text.trim().split(/\s+/)
  const kept = untilMs > nowMs ? `${known} ${new Date(untilMs).toISOString()}\n` : ''
  await rename(await writeAside(path, `${newSecret()}\n${kept}`), path)
}

function newSecret(): string {
  return randomBytes(secretBytes).toString('base64url')
}

function secretsOf(path: string, text: string): HouseSecrets {
  const [first = '', second, ...more] = text.trim().split('\n')
  const secret = Buffer.from(first.trim(), 'base64url')
  const [key = '', until = ''] = second?.trim().split(/\s+/) ?? []
  const other = { secret: Buffer.from(key, 'base64url'), untilMs: momentOf(until) ?? 0 }
  const isOther = second === undefined || (other.secret.length >= secretBytes && other.untilMs > 0)
  if (secret.length < secretBytes || !isOther || more.length > 0)
    throw new SecretFileError(
      `${path} is damaged: expected a key of ${secretBytes} bytes, optionally followed by the previous key and its expiry. Remove it to get a new key (this invalidates all tokens).`,
    )
  return second === undefined ? { secret } : { secret, other }
}

/**
 * Writes a new operator's token, unless the file has one that the current key signed and that is valid for at
 * least 30 more days.
 */
export async function keepOperatorToken(path: string, tokens: Tokens, nowMs: number): Promise<void> {
  const found = (await readIfThere(path))?.trim()
  if (found !== undefined) {
    const check = await tokens.verify(found)
    if (
      check.ok &&
      check.identity.roles.includes('operator') &&
      tokens.isOfPresentKey(check.identity) &&
      check.identity.expiresAtMs > nowMs + renewBeforeMs
    )
      return
  }
  const { token } = await tokens.issue(operatorId, ['operator'], operatorTtlSeconds)
  const made = await writeAside(path, `${token}\n`)
  try {
    await rename(made, path)
  } catch (error) {
    await unlink(made)
    throw error
  }
}

/** Writes a new file beside `path`, durable and 0600, and returns its name. */
async function writeAside(path: string, text: string): Promise<string> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 })
  const aside = `${path}.${randomBytes(6).toString('hex')}`
  await using file = await open(aside, 'wx', 0o600)
  try {
    await file.writeFile(text)
    await file.sync()
  } catch (error) {
    await unlink(aside)
    throw error
  }
  return aside
}

async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8')
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined
    throw new SecretFileError(`cannot read ${path}`, { cause: error })
  }
}

function codeOf(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined
}
