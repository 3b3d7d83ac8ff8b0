/**
 * The record of attempts to deliver notifications, for an operator to look into.
 *
 * It says when, to whom, with which status and after how long. Invariant: it has no body and no secret, stays within its bound,
 * and no delivery waits for it. Source: docs/reference/spec.md NOTE27.
 */
import { join } from 'node:path'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { NoteLimit } from '../../lib/runtime/note-limit.ts'
import { linesIn, RollingFile } from '../../lib/runtime/rolling-file.ts'
import type { ReceivedMessage } from './delivery.ts'
import { type EraseStep, isRemovedLine } from './erasure.ts'
import type { PostResult } from './webhook.ts'

const megabyte = 1_048_576
const notedEveryMs = 60_000

/** Where they are in the data folder of a notifier, or of a house on one machine. */
export const attemptsIn = (dataFolder: string): string => join(dataFolder, 'webhook-attempts')

export interface Attempt {
  /** Epoch ms, of its end. */
  readonly at: number
  /** Of the notification. */
  readonly id: string
  /** The buyer, and after a slash which of its further webhooks. */
  readonly recipient: string
  /** Without its query. */
  readonly endpoint: string
  /** Which attempt: 1, 2, 3 … */
  readonly attempt: number
  /** From the request to the answer; 0 where nothing was sent. */
  readonly ms: number
  /** Of the answer, where there was one. */
  readonly status?: number
  /** Why it failed, in words; absent: it was delivered. */
  readonly fault?: string
}

export interface AttemptLog {
  add(id: string, message: ReceivedMessage, result: PostResult): void
  readonly erase: EraseStep
  close(): Promise<void>
}

interface AttemptLogParts {
  readonly dataFolder: string
  /** 0: none is kept. */
  readonly megabytesMax: number
  readonly clock: Clock
  readonly logger: Logger
}

/** Where the folder cannot be written, the log says so. */
export function openAttemptLog(parts: AttemptLogParts): AttemptLog {
  const { clock, dataFolder, logger, megabytesMax } = parts
  const folder = attemptsIn(dataFolder)
  const notes = new NoteLimit({ clock, everyMs: notedEveryMs, kindsMax: 1 })
  const onFault = (error: Error): void => {
    const omitted = notes.pass('fault')
    if (omitted !== undefined)
      logger.warn('webhook_attempts_not_kept', { folder, reason: error.message, omitted })
  }
  const file = new RollingFile({ folder, bytesMax: megabytesMax * megabyte, clock, onFault })
  return {
    add: (id, message, result) => {
      if (megabytesMax === 0) return
      if (result.ok || wasMade(result)) file.write(JSON.stringify(attemptOf(id, message, result, clock)))
    },
    erase: (isRemoved) => file.drop(isRemovedLine(isRemoved)),
    close: () => file.close(),
  }
}

/** Whether anything was tried: not where it is to be tried later. */
function wasMade({ failure }: Extract<PostResult, { ok: false }>): boolean {
  return failure !== 'deferred' && failure !== 'stopped'
}

function attemptOf(
  id: string,
  { endpoint = '', groupId: recipient, receives }: ReceivedMessage,
  result: PostResult,
  clock: Clock,
): Attempt {
  const { status, tookMs: ms = 0 } = result
  return {
    // What follows the path may be a secret of the receiver.
    ...{ at: clock.nowMs(), id, recipient, endpoint: endpoint.replace(/[?#].*/, ''), attempt: receives, ms },
    ...(status === undefined ? {} : { status }),
    ...(result.ok ? {} : { fault: result.detail }),
  }
}

/** The last attempts that fit, the oldest first. */
export async function attemptsOf(
  dataFolder: string,
  { fits, limit }: { readonly fits: (attempt: Attempt) => boolean; readonly limit: number },
): Promise<readonly Attempt[]> {
  let last: Attempt[] = []
  for await (const line of linesIn(attemptsIn(dataFolder))) {
    const attempt = readAttempt(line)
    if (attempt === undefined || !fits(attempt)) continue
    last.push(attempt)
    if (last.length >= 2 * limit) last = last.slice(-limit)
  }
  return last.slice(-limit)
}

/** `undefined`: a full disk or a kill has cut the line short. */
function readAttempt(line: string): Attempt | undefined {
  try {
    return JSON.parse(line) as Attempt
  } catch {
    return undefined
  }
}
