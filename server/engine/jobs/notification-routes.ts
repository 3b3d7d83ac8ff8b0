/**
 * Handlers for the push key and for dead letters.
 *
 * Invariant: one visit of the dead letters runs at a time, so two clicks do not deliver a letter twice.
 * Source: docs/internals/spec.md OFFICE4, PUSH1.
 */

import type { MailRefusals } from '../../../lib/mail/refusal-record.ts'
import type { MailPause } from '../../../lib/mail/send-queue.ts'
import type { Drill } from '../../../lib/runtime/drill.ts'
import type { DeadLetterSettledBody, DeadLettersBody } from '../../../protocol/http/page-answers.ts'
import type { DemoMail } from '../../../protocol/office/demo-mail.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import type { Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

/** Dead letters in one response. If there are more, `more` is true, and the command line lists the rest. */
const listedLettersMax = 100

type Letter = Omit<DeadLettersBody['letters'][number], 'at'> & {
  readonly atMs: number
  readonly endpoint?: string
  readonly signers?: readonly string[]
  /** The event as text. */
  readonly body?: string
}

/** How the delivery of e-mail is going. */
export interface MailProgress {
  readonly waiting: number
  /** E-mail whose last attempt failed. */
  readonly retried: readonly Letter[]
  readonly pause: MailPause | undefined
  readonly problem: string | undefined
  readonly refusals: MailRefusals | undefined
  readonly slowSeconds?: number | undefined
}

/** The notifier's functions that a server uses. */
export interface Notifications {
  readonly pushKey: string | undefined
  /** Dead letters are not changed in drill mode, because they may be the original's. */
  readonly drill?: Drill
  /** Whether a webhook URL is a push subscription at a host that the notifier does not send to. */
  isUnlistedPush?(url: string): boolean
  /** Erases the dead letters and delivery attempts of removed buyers and webhooks. Never rejects. */
  eraseRemoved?(): Promise<void>
  /** E-mail whose last attempt failed. Absent if the notifier is another process. */
  listRetriedMail?(): readonly Letter[]
  /** Counts the e-mail that waits outside the mailer's queue, because that is full. */
  countPutBackMail?(): number
  /** The mail that was kept instead of sent. Present only on a demo. */
  readonly demoInbox?: { list(): DemoMail[] } | undefined
  /** Returns `undefined` unless another member delivers the e-mail. */
  readMailElsewhere?(): MailProgress | undefined
  /** The dead letters in a queue, which hides some from a visit. Resolves with `undefined` if the queue does not tell. */
  countQueuedLetters?(): Promise<number | undefined>
  visitDeadLetters(decide: (letter: Letter) => 'keep' | 'drop' | 'retry'): AsyncIterable<{
    readonly letter: Letter
    readonly became: DeadLetterSettledBody['outcome'] | 'kept'
    readonly detail?: string
  }>
}

/** The error response for a push subscription that would never get a message, or `undefined` for any other URL. */
export function refuseUnlistedPush(
  notifications: Notifications | undefined,
  url: string | undefined,
): HttpAnswer | undefined {
  if (url === undefined || notifications?.isUnlistedPush?.(url) !== true) return undefined
  return problemAnswer('terms_invalid', {
    detail: `this browser's push service (${URL.parse(url)?.host}) is not allowed here: use another browser, or ask the operator to add it to MARTILLO_PUSH_HOSTS`,
  })
}

export function notificationHandlers(notifications: Notifications | undefined) {
  let isBusy = false
  async function alone(visit: () => Promise<HttpAnswer>): Promise<HttpAnswer> {
    if (isBusy) return problemAnswer('overloaded', { detail: 'the dead letters are in use: try again' })
    isBusy = true
    try {
      return await visit()
    } catch (error) {
      if (!(error instanceof Error && 'code' in error)) throw error
      return problemAnswer('unavailable', { detail: error.message })
    } finally {
      isBusy = false
    }
  }
  return {
    showPushKey: () => jsonAnswer(200, { publicKey: notifications?.pushKey }),
    listDeadLetters: () =>
      alone(async () => {
        const letters = []
        for await (const { letter } of notifications?.visitDeadLetters(() => 'keep') ?? []) {
          if (letters.length === listedLettersMax) return jsonAnswer(200, { letters, more: true })
          const { atMs, id, kind, reason, recipient } = letter
          letters.push({ id, kind, recipient, reason, at: atMs })
        }

        const queued = notifications?.countQueuedLetters ? await notifications.countQueuedLetters() : 0
        // Without a count, any listed letter may hide later ones of its buyer.
        const more = queued === undefined ? letters.length > 0 : queued > letters.length
        return jsonAnswer(200, { letters, more })
      }),
    settleDeadLetter: (_call, { action, id }) =>
      alone(async () => {
        if (notifications?.drill?.isOn === true)
          return problemAnswer('unavailable', { detail: 'dead letters are not changed in drill mode' })
        const visit = notifications?.visitDeadLetters((letter) => (letter.id === id ? action : 'keep'))
        for await (const { became, detail } of visit ?? [])
          if (became !== 'kept') return jsonAnswer(200, { outcome: became, detail })
        return problemAnswer('not_found', { detail: 'there is no such dead letter: list them again' })
      }),
  } satisfies Partial<Handlers>
}
