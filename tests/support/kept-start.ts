/**
 * Release fixtures for `martillo start`: the data that an earlier version wrote, and its responses about that
 * data.
 *
 *   start-killed    the data directory after SIGKILL: a checkpoint, and log entries after it
 *   start-stopped   the same directory after a start and SIGTERM
 *   start-backup    a backup of it
 *   start-answers   `KeptAnswers` as JSON
 *
 * scripts/release/keep-start.ts writes these parts beside the other parts of a release (tests/support/releases.ts).
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { call, root } from './processes.ts'

export interface KeptRequest {
  readonly method: 'GET' | 'POST'
  readonly path: string
  readonly token?: string
  readonly key?: string
  readonly body?: unknown
}

export interface KeptAnswer {
  readonly status: number
  readonly body: unknown
}

export interface KeptAnswers {
  /** Epoch ms when the process was killed. Request ids and tokens expire, so a test sets its clock to this. */
  readonly killedAtMs: number
  /** Reads, then retries of earlier requests, then new bids. The earlier version answered them after its own restart. */
  readonly exchanges: readonly (readonly [KeptRequest, KeptAnswer])[]
  /**
   * The notifications that were pending, as that version wrote them to its dead-letter file after its
   * restart.
   */
  readonly notifications: readonly KeptNotification[]
}

export interface KeptNotification {
  readonly recipient: string
  readonly endpoint: string
  readonly event: { readonly id: string; readonly type: string; readonly subject?: string }
}

/** The kept webhooks are on the loopback address. This refuses them without a connection, so they become dead letters. */
export const refuseWebhooks = { MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'refuse' }

/** Sends a request, and returns the response without `serverTime`. */
export async function exchange(url: string, { method, path, ...options }: KeptRequest): Promise<KeptAnswer> {
  const { status, body } = await call(url, method, path, options)
  const { serverTime: _, ...rest } = body
  return { status, body: rest }
}

export function readDeadLetters(dataDir: string): KeptNotification[] {
  const file = join(dataDir, 'dead-letters.jsonl')
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []
  return lines.map((line) => {
    const { recipient, endpoint, body } = JSON.parse(line)
    return { recipient, endpoint, event: JSON.parse(body) }
  })
}

/** Returns the variables that set a process's clock to a minute after the kill, while the kept request ids and tokens are valid. */
export function setClockAfter(killedAtMs: number, folder: string): NodeJS.ProcessEnv {
  const file = join(folder, 'clock')
  writeFileSync(file, String((killedAtMs + 60_000 - Date.now()) / 1_000))
  const preload = pathToFileURL(join(root, 'tests/chaos/wrong-clock.mjs'))
  return { NODE_OPTIONS: `--import ${preload}`, WRONG_CLOCK_FILE: file }
}

/** Like Vitest's `arrayContaining`, which the recording scripts cannot import. */
const includingAll = (wanted: readonly unknown[]): object => ({
  asymmetricMatch: (given: unknown) => Array.isArray(given) && wanted.every((one) => given.includes(one)),
})

/**
 * Leaves out the wording of errors, the `item: null` in listings of 0.2.0 and 0.3.0, and the epochs that a restore advances.
 * A later release may add permissions.
 */
export function comparable(answer: object, isRestored: boolean): object {
  const isError = (answer as { status: number }).status >= 400
  const skipped = [...(isError ? ['title', 'detail'] : []), ...(isRestored ? ['epoch'] : [])]
  return JSON.parse(
    JSON.stringify(answer, (name, value) =>
      skipped.includes(name) || (name === 'item' && value === null) ? undefined : value,
    ),
    (name, value) => (name === 'permissions' ? includingAll(value) : value),
  )
}
