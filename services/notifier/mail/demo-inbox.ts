/** Holds a demo's mail to its invented addresses, in memory, so that the tour can show it. Source: docs/internals/spec.md TOUR3. */
import { randomUUID } from 'node:crypto'
import { listBlocks } from '../../../lib/mail/layout.ts'
import type { Mail } from '../../../lib/mail/mailer.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { DemoMail } from '../../../protocol/office/demo-mail.ts'
import { isDemoAddress } from '../../../protocol/sales/demo.ts'

const keptPerAddress = 20
/** Anybody can register with such an address, so the total needs a limit too. */
const keptInAll = 500

export class DemoInbox {
  readonly #clock: Pick<Clock, 'nowMs'>
  /** Newest first. */
  #messages: readonly DemoMail[] = []

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock
  }

  /** Returns false, and keeps nothing, if the message is for a real address. */
  keep({ draft, id = randomUUID(), language, subject, text, to: address }: Mail): boolean {
    if (!isDemoAddress(address)) return false

    const to = address.toLowerCase()
    const from = draft?.organisation || 'Martillo'
    const blocks = draft === undefined ? [text] : listBlocks(draft)
    const message = { id, at: this.#clock.nowMs(), to, from, language, subject, blocks }

    // A retry has the id of its first attempt.
    const messages = [message, ...this.#messages.filter((one) => one.id !== id)]
    const oldest = messages.filter((one) => one.to === to)[keptPerAddress]
    this.#messages = messages.filter((one) => one !== oldest).slice(0, keptInAll)
    return true
  }

  /** Newest first. */
  list(): DemoMail[] {
    return [...this.#messages]
  }
}
