/**
 * Asks Twilio about texts on which no report has come. A site without a public address gets none, and any site can miss one.
 *
 * The replicated state lists the open texts, so the checks outlast the process that sent them. Two processes may ask about
 * one text, because a repeated report changes nothing. Source: docs/internals/spec.md SMS9.
 */
import { LRUCache } from 'lru-cache'
import pLimit from 'p-limit'
import { limitEntries } from '../../../lib/runtime/cache-limits.ts'
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import type { TextOutcome } from '../../../lib/texts/twilio.ts'
import type { OpenText, TextSource } from './source.ts'

/** The delay before each check. Some carriers never report, so the checks end. */
const checkDelaysMs = [20_000, 120_000, 900_000, 4 * 3_600_000]
const concurrentChecks = 4
/** A separate notifier is not told when another one stops, so it looks for open texts regularly. */
const adoptDelayMs = { usual: 300_000, afterFailure: 10_000 }
const followedRemembered = 50_000

interface PollerParts {
  readonly clock: Clock
  /** `undefined` while the state nodes have not been reached. */
  readonly source: () => TextSource | undefined
  /** `undefined` while Twilio may not be called. */
  readonly ask: (textId: string) => Promise<TextOutcome> | undefined
}

export class ReportPoller {
  readonly #parts: PollerParts
  readonly #timers = new Set<CancelTimer>()
  readonly #inTurn = pLimit(concurrentChecks)
  readonly #followed = new LRUCache<string, true>(limitEntries(followedRemembered))
  #cancelAdoption: CancelTimer | undefined
  #isStopped = false

  constructor(parts: PollerParts) {
    this.#parts = parts
  }

  follow(text: OpenText): void {
    if (this.#followed.has(text.textId)) return
    this.#followed.set(text.textId, true)
    this.#checkLater(text, 0)
  }

  /** Follows the open texts of all processes, from now on. Never rejects. */
  async adopt(): Promise<void> {
    const { clock, source } = this.#parts
    const open = await source()
      ?.listOpenTexts()
      .catch(() => undefined)
    if (this.#isStopped) return
    for (const text of open ?? []) this.follow(text)

    const delayMs = open === undefined ? adoptDelayMs.afterFailure : adoptDelayMs.usual
    this.#cancelAdoption?.()
    this.#cancelAdoption = clock.setTimer(delayMs, () => void this.adopt())
  }

  stop(): void {
    this.#isStopped = true
    this.#inTurn.clearQueue()
    this.#cancelAdoption?.()
    for (const cancel of this.#timers) cancel()
  }

  #checkLater(text: OpenText, checks: number): void {
    const delayMs = checkDelaysMs[checks]
    if (delayMs === undefined || this.#isStopped) return

    const cancel = this.#parts.clock.setTimer(delayMs, async () => {
      this.#timers.delete(cancel)
      const isSettled = await this.#inTurn(() => this.#check(text)).catch(() => false)
      if (!isSettled) this.#checkLater(text, checks + 1)
    })
    this.#timers.add(cancel)
  }

  /** Resolves with whether the text's fate is known. */
  async #check({ buyerId, number, textId }: OpenText): Promise<boolean> {
    const source = this.#parts.source()
    if (source === undefined) return false
    if (!(await source.readHistory(buyerId)).openTextIds?.includes(textId)) return true

    const outcome = await this.#parts.ask(textId)
    if (outcome === undefined) return false

    const isFinal = outcome.failure === undefined ? outcome.isDelivered : outcome.sid !== undefined
    if (isFinal) await (await source.openLedger()).report({ number, textId }, outcome.failure)
    return isFinal
  }
}
