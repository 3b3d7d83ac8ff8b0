/**
 * Learns how many concurrent posts a site's receiver takes.
 *
 * A receiver shows its limit by refusing further posts, or by queueing them until they time out. An outage and a bad event
 * fail in the same ways, so a limit is only a guess: slots grow back, and a limit that is no longer reached is forgotten.
 * Source: docs/internals/spec.md SELLER4.
 */

/** The most slots. A receiver that takes 50 ms then gets up to 320 events per second. */
export const slotsMax = 16
/** With fewer, one handler that hangs would hold up every sale. Only a receiver that refuses two posts at a time gets fewer. */
const slotsMin = 2
/** The slots that a delivery adds. A slot is doubtful if it has failed before, or if those below it are not all in use. */
const slotsPerDelivery = { usual: 1 / 2, doubtful: 1 / 16 }
/** With a lower value, a limited receiver gets more bursts. With a higher one, a restart slows the deliveries for longer. */
const forgetAfterMs = 30_000
/** How long slots stay doubtful after a timeout. Each attempt beyond a queue's limit costs the receiver duplicates. */
const cautionMs = 300_000

export class SiteSlots {
  #slots = slotsMax
  /** Slots are doubtful below this. */
  #doubtfulBelow = 0
  #slotsBeforeRow = slotsMax
  #limitedAtMs = 0
  #halvedAtMs = Number.NEGATIVE_INFINITY
  /** When the present row of refusals began. It ends when a post that started later is delivered. */
  #rowBeganAtMs: number | undefined

  get #count(): number {
    return Math.floor(this.#slots)
  }

  /** Returns the number of slots. `used` is the number of posts in flight, here and below. */
  count(used: number, nowMs: number): number {
    if (used >= this.#count) this.#limitedAtMs = nowMs
    if (nowMs - this.#limitedAtMs > forgetAfterMs) {
      this.#slots = slotsMax
      this.#doubtfulBelow = 0
    }
    return this.#count
  }

  /** `isSlow` says that the post came close to its timeout, so that one more might not fit in the receiver's queue. */
  noteDelivery(used: number, isSlow: boolean, startedAtMs: number, nowMs: number): void {
    if (startedAtMs >= (this.#rowBeganAtMs ?? 0)) this.#rowBeganAtMs = undefined

    const isCautious = nowMs - this.#halvedAtMs < cautionMs
    if (isCautious && isSlow) return
    const isDoubtful = isCautious || used < this.#count || this.#slots < this.#doubtfulBelow
    const added = isDoubtful ? slotsPerDelivery.doubtful : slotsPerDelivery.usual
    this.#slots = Math.min(slotsMax, this.#slots + added)
  }

  /** A refusal shows a limit if every slot is in use, or if it follows another refusal while other posts are in flight. */
  noteRefusal(used: number, nowMs: number): void {
    const isInRow = this.#rowBeganAtMs !== undefined
    this.#rowBeganAtMs ??= nowMs
    if (!isInRow) this.#slotsBeforeRow = this.#count
    if (used < this.#count && !(isInRow && used > 1)) return

    const fewest = this.#slotsBeforeRow > slotsMin ? slotsMin : 1
    this.#slots = Math.max(fewest, Math.min(this.#count, used) - 1)
    this.#limitedAtMs = nowMs

    // A row that takes most of the slots is an outage or a first burst, and says little about the receiver's limit.
    const isNearLimit = this.#slots >= this.#slotsBeforeRow / 2
    this.#doubtfulBelow = isNearLimit ? this.#slots + 1.25 : 0
  }

  /** A timeout with every slot in use halves the slots. Posts that were in flight together count once. */
  noteTimeout(used: number, startedAtMs: number, nowMs: number): void {
    if (used < this.#count || startedAtMs < this.#halvedAtMs) return
    this.#slots = Math.max(slotsMin, this.#slots / 2)
    this.#halvedAtMs = nowMs
  }
}
