/**
 * The auditor's model of a Dutch auction's price, computed step by step.
 *
 * It shares no code with protocol/auctions/price-schedule.ts, which the state machine and clients use. Source:
 * docs/internals/spec.md DUTCH2 to DUTCH4.
 */
export interface FallingTerms {
  readonly floor: number
  readonly fallBy: number
  readonly fallEveryMs: number
}

export class FallingPrice {
  /** The price until `fallsAt`. */
  price: number
  fallsAt: number
  /** When the next price step is due, or `undefined` at the floor. Only the owner's heartbeats advance it. */
  dueAt: number | undefined
  readonly #terms: FallingTerms

  constructor(terms: FallingTerms, price: number, atMs: number) {
    this.#terms = terms
    this.price = price
    this.fallsAt = atMs + terms.fallEveryMs
    this.noteDue(atMs)
  }

  /** The price at a moment, and when it falls next. */
  at(atMs: number): { readonly price: number; readonly fallsAt: number | undefined } {
    const { fallBy, fallEveryMs, floor } = this.#terms
    let { price, fallsAt } = this
    while (fallsAt <= atMs && price > floor) {
      price = Math.max(floor, price - fallBy)
      fallsAt += fallEveryMs
    }
    return { price, fallsAt: price > floor ? fallsAt : undefined }
  }

  noteDue(atMs: number): void {
    this.dueAt = this.at(atMs).fallsAt
  }

  /**
   * Shifts the schedule after a pause from `fromMs` to `toMs`. The price then holds for at least `leastMs`.
   */
  stoodStill(fromMs: number, toMs: number, leastMs = 0): void {
    const { price, fallsAt = fromMs } = this.at(fromMs)
    this.price = price
    this.fallsAt = toMs + Math.max(fallsAt - fromMs, leastMs)
    this.noteDue(toMs)
  }

  /** The schedule in the form that events carry. */
  get schedule() {
    const { fallBy: step, fallEveryMs: stepMs, floor } = this.#terms
    return { price: this.price, nextAt: this.fallsAt, step, stepMs, floor }
  }
}
