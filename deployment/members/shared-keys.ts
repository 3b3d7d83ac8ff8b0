/**
 * Keeps the keys that sign tokens and webhooks equal on all members.
 *
 * The shared record holds them, and each data folder has them in the usual files, so that a member starts without a
 * majority, and backups and a later single server find them. A key that was changed on one member, such as by
 * `martillo change-token-secret`, goes into the record, and from there to the others. `member-keys.json` tells such a
 * change from a file that is merely behind: it has the fingerprint of each key as of its last match with the record.
 *
 * Source: docs/internals/spec.md MEMBERS4.
 */

import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { publishFile, streamOf, unlessAbsent } from '../backup/streams.ts'
import type { SharedPart } from './member.ts'
import { MemberError } from './settings.ts'

export const sharedKeysPart = 'keys'
/** The text of each key file, by its name. */
export const sharedKeysSchema = z.record(z.string(), z.string())
type Texts = z.infer<typeof sharedKeysSchema>

/** A shell empties a file a moment before it writes a new key into it. */
const rewriteMs = 1_000
const matchedFile = 'member-keys.json'
const settingOfFile: Texts = {
  'jwt.secret': 'MARTILLO_JWT_SECRET',
  'webhook.key': 'MARTILLO_WEBHOOK_KEY_FILE',
}

export interface KeyFile {
  readonly name: string
  readonly path: string
  /** The text that a setting gives. The file is then not used. */
  readonly given?: string | undefined
  /** Rejects if the file is damaged. */
  readonly check: () => Promise<unknown>
}

const hash = (text: string): string => createHash('sha256').update(text).digest('hex')
/** A file may also name the previous key, after the current one. */
const hashCurrentKey = (text: string): string => hash(text.trim().split(/\s/)[0] ?? '')

/** Identifies the key that signs tokens now. An invitation ends when that changes, as its maker's sign-in may have. */
export const fingerprintTokenKey = (shared: Texts | undefined): string =>
  hashCurrentKey(shared?.['jwt.secret'] ?? '')

const readText = async ({ given, path }: KeyFile): Promise<string | undefined> =>
  given ?? (await readFile(path, 'utf8').catch(unlessAbsent))

export async function readKeyTexts(files: readonly KeyFile[]): Promise<Texts> {
  const texts: Texts = {}
  for (const file of files) {
    const text = await readText(file)
    if (text !== undefined) texts[file.name] = text
  }
  return texts
}

export async function fingerprintKeys(files: readonly KeyFile[]): Promise<Texts> {
  const texts = Object.entries(await readKeyTexts(files))
  return Object.fromEntries(texts.map(([name, text]) => [name, hashCurrentKey(text)]))
}

/** Names a setting that gives another key than the shared one. */
export function findOtherKey(shared: Texts | undefined, fingerprints: Texts): string | undefined {
  const other = Object.entries(shared ?? {}).find(
    ([name, text]) => name in fingerprints && fingerprints[name] !== hashCurrentKey(text),
  )
  return other && (settingOfFile[other[0]] ?? other[0])
}

export interface KeySyncOptions {
  readonly dataDir: string
  readonly files: readonly KeyFile[]
  readonly part: SharedPart<Texts>
  readonly logger: Logger
  readonly clock: Clock
  /** Called after a file was replaced by a newer key. */
  readonly onReplaced: (name: string) => void
}

/** Takes over the keys that were changed elsewhere. With `mayPublish`, also publishes those that were changed here. */
export async function matchKeys(options: KeySyncOptions, mayPublish: boolean): Promise<void> {
  const { dataDir, files, logger, part } = options
  const path = join(dataDir, matchedFile)
  const stored = (await readFile(path, 'utf8').catch(unlessAbsent)) ?? ''
  const matched = sharedKeysSchema.safeParse(jsonOf(stored)).data ?? {}

  for (const file of files) {
    const { name } = file
    const shared = part.value?.[name]
    const own = await readUnlessDamaged(file, shared, options)
    if (shared === undefined) continue

    const wasChangedHere = own !== undefined && name in matched && matched[name] !== hash(own)
    if (own === shared) matched[name] = hash(own)
    else if (wasChangedHere && mayPublish) {
      await file.check()
      await part.change((texts) => ({ ...texts, [name]: own }))
      matched[name] = hash(own)
      logger.info('member_key_published', { name })
    } else if (!wasChangedHere && file.given === undefined) {
      await writeText(file.path, shared)
      matched[name] = hash(shared)
      if (own !== undefined) options.onReplaced(name)
    } else if (own !== undefined) matched[name] ??= hash(own)
  }

  if (JSON.stringify(matched) !== stored) await writeText(path, JSON.stringify(matched))
}

/** A damaged file counts as absent, so that it is fetched again. Rejects with MemberError if that is not possible yet. */
async function readUnlessDamaged(
  file: KeyFile,
  shared: string | undefined,
  { clock, logger }: KeySyncOptions,
): Promise<string | undefined> {
  for (;;) {
    const own = await readText(file)
    if (own === undefined || own === shared || file.given !== undefined) return own

    // A file that has lost only its second line is still valid, but would sign out the holders of the previous key.
    const isValid = await file.check().then(
      () => true,
      () => false,
    )
    if (isValid && shared?.startsWith(own) !== true) return own

    await sleep(clock, rewriteMs)
    if ((await readText(file)) !== own) continue
    if (shared === undefined)
      throw new MemberError(
        'member_damaged',
        `${file.path} is damaged: delete it, and start this member while the others are running`,
      )
    logger.warn('member_file_damaged', { path: file.path, effect: 'it is fetched from the other members' })
    return undefined
  }
}

const writeText = (path: string, text: string): Promise<number> =>
  publishFile(path, streamOf(Buffer.from(text)), { replace: true })
