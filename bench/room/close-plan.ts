/**
 * Times a gala's close, so that the room's last minute really is its last.
 *
 * Nobody knows in advance how long a room takes to arrive, and a close cannot be brought forward after the first bid. So the
 * close is set once the guests are seated, and all bidding after that follows the clock.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { HouseHttp } from '../../clients/core/index.ts'

/** From the last bid to the close. The guests return to the catalogue, and the phase waits for its last responses. */
export const marginMs = 12_000
/** If the room is behind its plan this long before the close, the sale is postponed, so that the run still yields figures. */
const rescueMs = 3_000
const postponedByMs = 20_000

export class ClosePlan {
  postponements = 0
  readonly #http: HouseHttp
  readonly #path: string
  #lastMinuteAtMs = 0
  #rescue: NodeJS.Timeout | undefined

  constructor(http: HouseHttp, saleId: string) {
    this.#http = http
    this.#path = `/sales/${saleId}`
  }

  /** The last minute starts after `leadMs`, and lasts `biddingMs`. */
  async setClose(leadMs: number, biddingMs: number): Promise<void> {
    this.#lastMinuteAtMs = Date.now() + Math.round(leadMs)
    const closesAt = this.#lastMinuteAtMs + biddingMs + marginMs
    await this.#http.send('PATCH', this.#path, { closesAt })
    this.guard(closesAt)
  }

  waitForLastMinute(): Promise<void> {
    return sleep(Math.max(0, this.#lastMinuteAtMs - Date.now()))
  }

  stop(): void {
    clearTimeout(this.#rescue)
  }

  /** Postpones the sale whenever it is about to close, until `stop` is called. */
  guard(closesAt: number): void {
    const postpone = (): void => {
      this.postponements += 1
      this.guard(closesAt + postponedByMs)
      this.#http
        .send('POST', `${this.#path}/extend`, { byMs: postponedByMs, reason: 'The room is late' })
        .catch((error: unknown) => process.stderr.write(`room: the sale was not postponed: ${error}\n`))
    }
    this.#rescue = setTimeout(postpone, closesAt - rescueMs - Date.now())
  }
}
