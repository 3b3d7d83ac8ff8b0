/**
 * Handlers for the push key and for dead letters.
 *
 * Invariant: one visit of the dead letters runs at a time, so two clicks do not deliver a letter twice.
 * Source: docs/reference/spec.md OFFICE4, PUSH1.
 */
import type { DeadLetterSettledBody, DeadLettersBody } from '../../protocol/page-answers.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { jsonAnswer, problemAnswer } from './answers.ts'
import type { Handlers } from './route.ts'

const listedLettersMax = 100

type Letter = Omit<DeadLettersBody['letters'][number], 'at'> & { readonly atMs: number }

/** What the notifier of the house offers to a server. */
export interface Notifications {
  readonly pushKey: string | undefined
  /** Erases the dead letters and delivery attempts of removed buyers and webhooks. Never rejects. */
  eraseRemoved?(): Promise<void>
  visitDeadLetters(decide: (letter: Letter) => 'keep' | 'drop' | 'retry'): AsyncIterable<{
    readonly letter: Letter
    readonly became: DeadLetterSettledBody['outcome'] | 'kept'
    readonly detail?: string
  }>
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
        return jsonAnswer(200, { letters, more: false })
      }),
    settleDeadLetter: (_call, { action, id }) =>
      alone(async () => {
        const visit = notifications?.visitDeadLetters((letter) => (letter.id === id ? action : 'keep'))
        for await (const { became, detail } of visit ?? [])
          if (became !== 'kept') return jsonAnswer(200, { outcome: became, detail })
        return problemAnswer('not_found', { detail: 'there is no such dead letter: list them again' })
      }),
  } satisfies Partial<Handlers>
}
