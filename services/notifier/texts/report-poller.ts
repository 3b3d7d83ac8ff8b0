/**
 * Asks Twilio about texts on which no report has come. A site without a public address gets none, and any site can miss one.
 * A restart ends the checks for earlier texts.
 */
import pLimit from 'p-limit'
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import type { TextOutcome } from '../../../lib/texts/twilio.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { TextSource } from './source.ts'

/** The delay before each check. Some carriers never report, so the checks end. */
const checkDelaysMs = [20_000, 120_000, 900_000, 4 * 3_600_000]
const concurrentChecks = 4

interface OpenText {
  readonly buyerId: SubjectId
  readonly number: string
  readonly textId: string
  readonly source: TextSource
  readonly ask: () => Promise<TextOutcome>
}

export class ReportPoller {
  readonly #clock: Clock
  readonly #timers = new Set<CancelTimer>()
  readonly #inTurn = pLimit(concurrentChecks)
  #isStopped = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  follow(text: OpenText, checks = 0): void {
    const delayMs = checkDelaysMs[checks]
    if (delayMs === undefined || this.#isStopped) return

    const cancel = this.#clock.setTimer(delayMs, async () => {
      this.#timers.delete(cancel)
      const isSettled = await this.#inTurn(() => check(text)).catch(() => false)
      if (!isSettled) this.follow(text, checks + 1)
    })
    this.#timers.add(cancel)
  }

  stop(): void {
    this.#isStopped = true
    this.#inTurn.clearQueue()
    for (const cancel of this.#timers) cancel()
  }
}

/** Resolves with whether the text's fate is known. */
async function check({ ask, buyerId, number, source, textId }: OpenText): Promise<boolean> {
  if (!(await source.readHistory(buyerId)).openTextIds?.includes(textId)) return true

  const outcome = await ask()
  const isFinal = outcome.failure === undefined ? outcome.isDelivered : outcome.sid !== undefined
  if (isFinal) await (await source.openLedger()).report({ number, textId }, outcome.failure)
  return isFinal
}
