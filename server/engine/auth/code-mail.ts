/** Mails sign-in codes in the background, ahead of all other mail, and retries temporary failures. No code is stored or logged. */
import { setMaxListeners } from 'node:events'
import { layOutMail, type MailLanguage } from '../../../lib/mail/layout.ts'
import { MailError } from '../../../lib/mail/mail-error.ts'
import type { Mail, Mailer } from '../../../lib/mail/mailer.ts'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { SubjectId } from '../../../protocol/ids.ts'

/** Sign-in codes waiting for a slow mail server. A further code is not sent, and `sign_in_code_not_sent` is logged. */
const codeMailsWaitingMax = 5_000
const retryDelaysMs = [2_000, 15_000, 60_000]
const failuresRemembered = 100

export interface CodeFailure {
  readonly recipient: SubjectId
  /** Contains neither the address nor the code. */
  readonly reason: string
  readonly atMs: number
  readonly retrying: boolean
}

export interface CodeMessage {
  readonly recipient: SubjectId
  readonly to: string
  readonly code: string
  readonly lifeMs: number
  readonly language: MailLanguage
  readonly organisation: string | undefined
}

/** There is no greeting, because anyone can register someone else's address under any name. */
const texts = {
  en: (minutes: number) => ({
    subject: 'Your sign-in code',
    before: `Enter this code to confirm your address and sign in. It works once, within ${minutes} minutes.`,
    after: 'Do not share the code with anyone. If you did not ask for it, you can ignore this message.',
  }),
  es: (minutes: number) => ({
    subject: 'Tu código de acceso',
    before: `Introduce este código para confirmar tu dirección e iniciar sesión. Sirve una vez, durante ${minutes} minutos.`,
    after: 'No compartas el código con nadie. Si no lo has pedido, puedes ignorar este mensaje.',
  }),
}

function composeMail({ code, language, lifeMs, organisation, to }: CodeMessage): Mail {
  const { subject, before, after } = texts[language](Math.round(lifeMs / 60_000))
  const blocks = [before, { code }, after]
  return { ...layOutMail({ language, organisation, subject, blocks }), to, fromName: organisation }
}

export class CodeMail {
  readonly #mailer: Mailer
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #stop = new AbortController()
  readonly #failures = new Map<SubjectId, CodeFailure>()

  constructor(mailer: Mailer, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#mailer = mailer
    this.#clock = clock
    this.#logger = logger
    setMaxListeners(0, this.#stop.signal)
  }

  /** Never rejects: a message that is given up is logged. */
  async send(message: CodeMessage): Promise<void> {
    const { signal } = this.#stop
    const { code, recipient } = message
    const expiresMs = this.#clock.monotonicMs() + message.lifeMs
    for (let attempt = 0; ;) {
      try {
        await this.#sendOnce(message, expiresMs)
        this.#failures.delete(recipient)
        return
      } catch (error) {
        // While the mailer is paused, it decides when to try again.
        const isPaused = error instanceof MailError && error.problem !== undefined
        const delayMs = isPaused ? 0 : retryDelaysMs[attempt++]
        if (signal.aborted) return
        const retrying = delayMs !== undefined && error instanceof MailError && error.retryable
        // A content filter's reply may quote the message.
        const reason = (error as Error).message.replaceAll(code, '[code]')
        this.#remember({ recipient, reason, atMs: this.#clock.nowMs(), retrying })
        if (!retrying) return this.#logger.warn('sign_in_code_not_sent', { reason })
        await sleep(this.#clock, delayMs, signal)
      }
    }
  }

  close(): void {
    this.#stop.abort()
  }

  /** The latest failure of each person, until a code reaches them. They are kept only in this server's memory. */
  listFailures(): readonly CodeFailure[] {
    return [...this.#failures.values()]
  }

  #remember(failure: CodeFailure): void {
    this.#failures.delete(failure.recipient)
    this.#failures.set(failure.recipient, failure)
    const [oldest = failure.recipient] = this.#failures.keys()
    if (this.#failures.size > failuresRemembered) this.#failures.delete(oldest)
  }

  async #sendOnce(message: CodeMessage, expiresMs: number): Promise<void> {
    const { queue } = this.#mailer
    if (queue.countWaiting('code') >= codeMailsWaitingMax)
      throw new MailError('Too many codes are waiting.', false)
    const delay = queue.explainDelay('code')
    if (delay !== undefined)
      this.#remember({
        recipient: message.recipient,
        reason: delay,
        atMs: this.#clock.nowMs(),
        retrying: true,
      })
    const write = async (): Promise<Mail> => {
      if (this.#clock.monotonicMs() >= expiresMs)
        throw new MailError('The code expired while waiting.', false)
      return composeMail(message)
    }
    await this.#mailer.sendInTurn('code', write, this.#stop.signal)
  }
}
