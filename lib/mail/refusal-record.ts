/** Counts the mail server's final refusals among the latest messages, because an account can log in and still refuse every guest. */
import type { Clock } from '../runtime/clock.ts'

const messagesKept = 20
const keptMs = 86_400_000
/** This many different recipients in a row are no longer bad addresses. */
const recipientsInARow = 3

export interface MailRefusals {
  readonly refused: number
  /** How many messages were counted. */
  readonly total: number
  readonly isEveryone: boolean
  /** The latest reply, without addresses. */
  readonly reason: string
}

export class RefusalRecord {
  #latest: { readonly to: string; readonly reason: string | undefined; readonly atMs: number }[] = []

  readonly #sender: string
  readonly #clock: Clock

  constructor(sender: string, clock: Clock) {
    this.#sender = sender.toLowerCase()
    this.#clock = clock
  }

  /** `reason` is absent for a message that was accepted. */
  note(to: string, reason: string | undefined): void {
    // An account on trial accepts its own address, so that says nothing about guests.
    if (reason === undefined && to.toLowerCase() === this.#sender) return
    const atMs = this.#clock.nowMs()
    this.#latest = [...this.#latest.slice(1 - messagesKept), { to, reason, atMs }]
  }

  summarise(): MailRefusals | undefined {
    const recent = this.#latest.filter(({ atMs }) => this.#clock.nowMs() - atMs < keptMs)
    const refused = recent.filter(({ reason }) => reason !== undefined)
    const reason = refused.at(-1)?.reason
    if (reason === undefined) return undefined
    const inARow = recent.slice(recent.findLastIndex((one) => one.reason === undefined) + 1)
    const isEveryone = new Set(inARow.map(({ to }) => to)).size >= recipientsInARow
    return { refused: refused.length, total: recent.length, isEveryone, reason }
  }
}
