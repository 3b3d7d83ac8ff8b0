/** Measures how long the mail server takes, so that the operator can see why mail is late. */

const reportedAfterMs = 20_000

export class MailPace {
  /** Oldest first. */
  readonly #inFlight = new Set<{ readonly startedMs: number }>()
  #lastTookMs = 0

  /** Returns the function to call when the message's exchange has ended. */
  begin(): () => void {
    const message = { startedMs: performance.now() }
    this.#inFlight.add(message)
    return () => {
      this.#inFlight.delete(message)
      this.#lastTookMs = performance.now() - message.startedMs
    }
  }

  /** The longest time of the messages in flight and the last one that ended, if that is unusually long. */
  get slowSeconds(): number | undefined {
    const [oldest] = this.#inFlight
    const tookMs = Math.max(this.#lastTookMs, oldest ? performance.now() - oldest.startedMs : 0)
    return tookMs >= reportedAfterMs ? Math.round(tookMs / 1_000) : undefined
  }
}
