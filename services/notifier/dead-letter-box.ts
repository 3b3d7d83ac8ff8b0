/**
 * Lets an operator review dead letters: notifications whose delivery was given up.
 *
 * Each one can be kept, dropped or retried. They are stored in the dead-letter queue, or in a file on a
 * single-machine deployment. A dead letter is removed only when it is delivered, requeued or dropped, and
 * each buyer's dead letters stay in order.
 * Source: docs/internals/spec.md NOTE25.
 */
import { randomBytes } from 'node:crypto'
import { appendFile } from 'node:fs/promises'
import { parseLine, readLetterFiles } from './dead-letter-file.ts'
import type { EraseStep } from './erasure.ts'
import type { HeldLetter, OutgoingMessage, Queue } from './queue.ts'
import type { PostResult } from './webhook.ts'

export interface DeadLetter {
  /** The event's id, or `''` if the body is not a CloudEvent. */
  readonly id: string
  readonly kind: string
  readonly atMs: number
  readonly reason: string
  readonly recipient: string
  readonly endpoint?: string
  /** The ids from which the signing secrets are derived. Default: the recipient. */
  readonly signers?: readonly string[]
  /** The CloudEvent as text. */
  readonly body: string
}

export type Fate = 'keep' | 'drop' | 'retry'

/**
 * The outcome for one dead letter. After `requeued`, a notifier delivers it. After `failed`, it stays and
 * `detail` has the reason.
 */
export interface Visited {
  readonly letter: DeadLetter
  readonly became: 'kept' | 'dropped' | 'delivered' | 'requeued' | 'failed'
  readonly detail?: string
}

export interface DeadLetterBox {
  /**
   * Calls `decide` for each dead letter, in order per buyer. In a queue, keeping a dead letter hides that
   * buyer's later ones.
   */
  visit(decide: (letter: DeadLetter) => Fate | Promise<Fate>): AsyncGenerator<Visited, void>
}

function letterOf(
  { body, endpoint, groupId: recipient, signers }: Omit<OutgoingMessage, 'deduplicationId'>,
  atMs: number,
  reason: string,
): DeadLetter {
  const event = eventOf(body)
  const textOf = (value: unknown): string => (typeof value === 'string' ? value : '')
  const known = { id: textOf(event?.id), kind: textOf(event?.data?.kind) }
  return {
    ...known,
    atMs,
    reason,
    recipient,
    body,
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(signers === undefined ? {} : { signers }),
  }
}

/** Tolerates any body, because some messages were dead-lettered for not being CloudEvents. */
function eventOf(body: string): { id?: unknown; data?: { kind?: unknown } } | null {
  try {
    return JSON.parse(body)
  } catch {
    return null
  }
}

/** The visibility timeout during a review, in seconds. Dead letters that are still held then reappear. */
const holdS = 300

export function queueBox(queue: Queue): DeadLetterBox {
  async function settle(held: HeldLetter, fate: Exclude<Fate, 'keep'>): Promise<Omit<Visited, 'letter'>> {
    if (fate === 'retry') {
      // Use a new id, because the queue and the notifiers would drop the old one as a duplicate.
      const retry = randomBytes(16).toString('hex')
      const [fault] = await queue.send([{ ...held.message, deduplicationId: `retry-${retry}`, retry }])
      if (fault !== undefined)
        return { became: 'failed', detail: `the queue does not take it: ${fault.code}` }
    }
    await queue.removeLetter(held)
    return { became: fate === 'retry' ? 'requeued' : 'dropped' }
  }
  return {
    async *visit(decide) {
      const held = new Set<HeldLetter>()
      try {
        for (;;) {
          const page = await queue.holdLetters(holdS)
          if (page.length === 0) return
          for (const one of page) held.add(one)
          for (const one of page) {
            const letter = letterOf(one.message, one.atMs, one.reason ?? 'received too often')
            const fate = await decide(letter)
            const result = fate === 'keep' ? ({ became: 'kept' } as const) : await settle(one, fate)
            if (result.became === 'dropped' || result.became === 'requeued') held.delete(one)
            yield { letter, ...result }
          }
        }
      } finally {
        for (const one of held) await queue.releaseLetter(one)
      }
    },
  }
}

async function lettersIn(path: string): Promise<readonly DeadLetter[]> {
  const letters = new Map<string, DeadLetter>()
  const settledAt = new Map<string, number>()
  for (const text of (await readLetterFiles(path)).split('\n')) {
    const line = parseLine(text)
    if (line === undefined) continue
    const { at, body = '', endpoint, reason = '', recipient = '', settled, signers } = line
    if (settled !== undefined) {
      letters.delete(settled)
      settledAt.set(settled, Math.max(at, settledAt.get(settled) ?? 0))
    } else {
      const message = {
        body,
        groupId: recipient,
        ...(endpoint === undefined ? {} : { endpoint }),
        ...(signers === undefined ? {} : { signers }),
      }
      const letter = letterOf(message, at, reason)
      letters.set(letter.id, letter)
    }
  }

  // A member gets the lines of the others in any order.
  return [...letters.values()]
    .filter(({ atMs, id }) => atMs > (settledAt.get(id) ?? Number.NEGATIVE_INFINITY))
    .sort((a, b) => a.atMs - b.atMs)
}

/**
 * The dead letters in the file of a server, which may be running. `post` retries one immediately, and
 * `shareSettled` gives the other members the line that settles one.
 */
export function fileBox(
  path: string,
  nowMs: () => number,
  post: (letter: DeadLetter & { readonly endpoint: string }) => Promise<PostResult>,
  shareSettled?: (line: string) => Promise<void>,
): DeadLetterBox {
  const settle = async ({ atMs, id }: DeadLetter): Promise<void> => {
    // The clock of the member that wrote the letter may be ahead of this one.
    const line = JSON.stringify({ at: Math.max(atMs, nowMs()), settled: id })
    await appendFile(path, `${line}\n`, { mode: 0o600, flush: shareSettled !== undefined })
    await shareSettled?.(line)
  }
  return {
    async *visit(decide) {
      /** Buyers with a failed retry. Their later dead letters are kept, to preserve the order. */
      const failing = new Set<string>()
      for (const letter of await lettersIn(path)) {
        const { endpoint, recipient } = letter
        const fate = await decide(letter)
        if (fate === 'keep' || (fate === 'retry' && failing.has(recipient))) {
          yield { letter, became: 'kept' }
          continue
        }
        if (fate === 'retry') {
          const result = endpoint === undefined ? undefined : await post({ ...letter, endpoint })
          if (result?.ok === false && result.failure === 'obsolete') {
            await settle(letter)
            yield { letter, became: 'dropped' }
            continue
          }
          if (result?.ok !== true) {
            failing.add(recipient)
            yield { letter, became: 'failed', detail: result?.detail ?? 'its buyer has no webhook' }
            continue
          }
        }
        await settle(letter)
        yield { letter, became: fate === 'retry' ? 'delivered' : 'dropped' }
      }
    },
  }
}

/** The step of an erasure for a dead-letter queue. */
export function eraseLetters(visit: DeadLetterBox['visit']): EraseStep {
  return async (isRemoved) => {
    for await (const _ of visit(async (letter) => ((await isRemoved(letter)) ? 'drop' : 'keep')));
  }
}
