/** Twenty bidders in this process, who each bid every two seconds and never retry. A flood must not get them refused. */
import { range } from 'es-toolkit'
import type { LoadedHouse } from './house.ts'
import { RawSocket } from './raw-socket.ts'
import { tokenOf } from './token.ts'
import { until } from './until.ts'

const bidderCount = 20
const gapMs = 2_000 / bidderCount
/** More than the greatest increment. */
const amountStep = 20_000
/** How long to wait at the end for bids that are still in flight. */
const graceMs = 10_000

export interface OrdinaryCounts {
  readonly sent: number
  /** Bids that got an error or no response. */
  readonly failed: number
}

export class OrdinaryBidders {
  readonly #auctionId: string
  readonly #sockets: RawSocket[] = []
  readonly #waiting = new Set<number>()
  #lastId = 0
  #judged = 0

  static async connect({ operatorToken, url }: LoadedHouse, auctionId: string): Promise<OrdinaryBidders> {
    const bidders = new OrdinaryBidders(auctionId)
    for (const at of range(bidderCount)) {
      const token = await tokenOf(url, operatorToken, `ordinary-${at}`)
      const socket = await RawSocket.open(new URL('/ws', url), token, {
        text: (bytes, from, to) => bidders.#receive(bytes.toString('utf8', from, to)),
        closed: () => undefined,
      })
      bidders.#sockets.push(socket)
    }
    return bidders
  }

  private constructor(auctionId: string) {
    this.#auctionId = auctionId
  }

  /** Bids until `load` has ended. */
  async bidDuring(load: Promise<unknown>): Promise<OrdinaryCounts> {
    const idBefore = this.#lastId
    this.#judged = 0
    const timer = setInterval(() => this.#bid(), gapMs)
    await load.finally(() => clearInterval(timer))

    const endMs = performance.now() + graceMs
    await until(() => this.#waiting.size === 0 || performance.now() >= endMs)
    this.#waiting.clear()

    const sent = this.#lastId - idBefore
    return { sent, failed: sent - this.#judged }
  }

  #bid(): void {
    const id = ++this.#lastId
    const bid = { auctionId: this.#auctionId, amount: amountStep * id, requestId: `ordinary-${id}` }
    this.#waiting.add(id)
    this.#sockets[id % bidderCount]?.send(JSON.stringify({ type: 'place_bid', id, ...bid }))
  }

  #receive(text: string): void {
    const { replyTo, type } = JSON.parse(text) as { readonly replyTo: number; readonly type: string }
    if (this.#waiting.delete(replyTo) && type !== 'error') this.#judged += 1
  }
}
