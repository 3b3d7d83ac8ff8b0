/**
 * The log of delivery attempts, for operators.
 *
 * Each record has the time, recipient, status and duration, but never a body or a secret. The log's size is
 * limited, and deliveries never wait for it. Source: docs/internals/spec.md NOTE27.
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

/** The log's directory in the data folder of a notifier or a single-machine deployment. */
export const attemptsIn = (dataFolder: string): string => join(dataFolder, 'webhook-attempts')

export interface Attempt {
  /** When the attempt finished, in epoch ms. */
  readonly at: number
  /** The notification's id. */
  readonly id: string
  /** The buyer's id, followed by a slash and a webhook id for an additional webhook. A site's webhook is `site ID`. */
  readonly recipient: string
  /** The URL without its query string. */
  readonly endpoint: string
  /** The attempt number, starting at 1. */
  readonly attempt: number
  /** The time from request to response, or 0 if nothing was sent. */
  readonly ms: number
  /** The status of the response, if there was one. */
  readonly status?: number
  /** Why the attempt failed. Absent if the notification was delivered. */
  readonly fault?: string
}

type Destination = Pick<ReceivedMessage, 'endpoint' | 'groupId' | 'receives'>

export interface AttemptLog {
  add(id: string, message: Destination, result: PostResult): void
  /** Adds lines that another member has logged. */
  copy(lines: readonly string[]): void
  readonly erase: EraseStep
  close(): Promise<void>
}

interface AttemptLogParts {
  readonly dataFolder: string
  /** The log's size limit. 0 turns the log off. */
  readonly megabytesMax: number
  /** Gets the line of each attempt that this process makes. */
  readonly share?: ((line: string) => void) | undefined
  readonly clock: Clock
  readonly logger: Logger
}

/** Opens the attempt log. A folder that cannot be written only causes a warning. */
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
      if (megabytesMax === 0 || !(result.ok || wasMade(result))) return
      const line = JSON.stringify(attemptOf(id, message, result, clock))
      file.write(line)
      parts.share?.(line)
    },
    copy(lines) {
      if (megabytesMax > 0) for (const line of lines) file.write(line)
    },
    erase: (isRemoved) => file.drop(isRemovedLine(isRemoved)),
    close: () => file.close(),
  }
}

/** Whether an attempt was really made, rather than deferred or cancelled by a shutdown. */
function wasMade({ failure }: Extract<PostResult, { ok: false }>): boolean {
  return failure !== 'deferred' && failure !== 'stopped'
}

function attemptOf(
  id: string,
  { endpoint = '', groupId: recipient, receives }: Destination,
  result: PostResult,
  clock: Clock,
): Attempt {
  const { status, tookMs: ms = 0 } = result
  return {
    // The query string may contain the receiver's secret.
    at: clock.nowMs(),
    id,
    recipient,
    endpoint: endpoint.replace(/[?#].*/, ''),
    attempt: receives,
    ms,
    ...(status === undefined ? {} : { status }),
    ...(result.ok ? {} : { fault: result.detail }),
  }
}

/** Reads the last `limit` attempts that match `fits`, oldest first. */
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

/** Returns `undefined` for a line that a full disk or a crash truncated. */
function readAttempt(line: string): Attempt | undefined {
  try {
    return JSON.parse(line) as Attempt
  } catch {
    return undefined
  }
}
