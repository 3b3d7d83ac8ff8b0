/**
 * Thousands of bidders on a server that is about to be killed. They use the real client from clients/core,
 * which decides when and where to reconnect, with cheaper sockets.
 */
import { newId, platformClock, Session, type Transport } from '../../clients/core/index.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { spreadOf } from '../report.ts'
import type { LoseOrder, ReturnReport, SaleroomOrder } from './orders.ts'
import { RawSocket } from './raw-socket.ts'
import { tokenOf } from './token.ts'
import { until } from './until.ts'

const seatedAtOnce = 50
const amountStep = 20_000
const returnMsMax = 60_000

interface Seat {
  readonly session: Session
  readonly lots: readonly AuctionId[]
  /** Lots whose view may be out of date. */
  staleCount: number
  /** When all of its lots were up to date again. */
  currentMs: number | undefined
}

export class Saleroom {
  readonly #seats: Seat[] = []
  readonly #amounts = new Map<string, number>()
  #refused = 0
  #attempts = 0

  /** Connects the bidders. Each bids on its lots and watches them. */
  async seat({
    auctionIds,
    bidders,
    firstSeat,
    lotsEach,
    operatorToken,
    urls,
  }: SaleroomOrder): Promise<void> {
    const [url = '', ...otherUrls] = urls
    // No earlier bid can be higher than this.
    for (const id of auctionIds) this.#amounts.set(id, firstSeat * amountStep)
    const seatOne = async (at: number): Promise<void> => {
      const token = await tokenOf(url, operatorToken, `seat-${at}`)
      const platform = { clock: platformClock, random: Math.random, newId }
      const session = new Session({
        url,
        otherUrls,
        token: () => token,
        transport: this.#transport(token),
        batches: true,
        ...platform,
      })
      const lots = Array.from(
        { length: lotsEach },
        (_, lot) => auctionIds[(at * lotsEach + lot) % auctionIds.length] as AuctionId,
      )
      const seat: Seat = { session, lots, staleCount: 0, currentMs: undefined }
      this.#seats.push(seat)
      await Promise.all(lots.map((auctionId) => this.#bid(session, auctionId)))
    }
    for (let from = 0; from < bidders; from += seatedAtOnce)
      await Promise.all(
        Array.from({ length: Math.min(seatedAtOnce, bidders - from) }, (_, at) =>
          seatOne(firstSeat + from + at),
        ),
      )
    for (let from = 0; from < bidders; from += seatedAtOnce)
      await Promise.all(this.#seats.slice(from, from + seatedAtOnce).flatMap(watchAll))
  }

  /** Measures the recovery from the moment of the kill. */
  async lose({ bids: isBidding, killAtMs }: LoseOrder): Promise<ReturnReport> {
    this.#refused = 0
    this.#attempts = 0
    const beganMs = performance.now() + killAtMs - Date.now()
    for (const seat of this.#seats) seat.currentMs = undefined
    const bids = (isBidding ? this.#seats : []).map(async ({ lots, session }) => {
      await new Promise((resolve) => session.on('state', resolve))
      await this.#bid(session, lots[0] as AuctionId)
      return performance.now() - beganMs
    })
    const bidWaits = await Promise.all(bids)
    const isBack = (seat: Seat): boolean => seat.currentMs !== undefined
    await until(() => this.#seats.every(isBack) || performance.now() > beganMs + returnMsMax)
    const back = this.#seats.filter(isBack)
    return {
      current: spreadOf(back.map(({ currentMs = 0 }) => currentMs - beganMs)),
      bids: spreadOf(bidWaits),
      notBack: this.#seats.length - back.length,
      furtherAttempts: this.#attempts - this.#seats.length,
      refused: this.#refused,
    }
  }

  #bid(session: Session, auctionId: AuctionId): Promise<unknown> {
    const amount = (this.#amounts.get(auctionId) ?? 0) + amountStep
    this.#amounts.set(auctionId, amount)
    return session.placeBid({ auctionId, amount })
  }

  #transport(token: string): Transport {
    return {
      open: (url, [subprotocol = ''], handlers) => {
        this.#attempts += 1
        let socket: RawSocket | undefined
        let isClosed = false
        const text = (bytes: Buffer, from: number, to: number): void => {
          const message = bytes.toString('utf8', from, to)
          if (message.startsWith('{"type":"error"')) this.#refused += 1
          handlers.onMessage(message)
        }
        const closed = (code: number): void => handlers.onClose(code, '')
        RawSocket.open(new URL(url.replace(/^ws/, 'http')), token, { text, closed }).then(
          (opened) => {
            socket = opened
            if (isClosed) opened.close()
            else handlers.onOpen(subprotocol)
          },
          () => closed(1006),
        )
        return {
          send: (data) => socket?.send(data as string),
          close() {
            isClosed = true
            socket?.close()
          },
        }
      },
    }
  }
}

/** Watches a bidder's lots. Each promise resolves with a lot's first snapshot. */
function watchAll(seat: Seat): readonly Promise<unknown>[] {
  const onCurrent = (isCurrent: boolean): void => {
    seat.staleCount += isCurrent ? -1 : 1
    seat.currentMs = seat.staleCount === 0 ? performance.now() : undefined
  }
  return seat.lots.map(
    (auctionId) => new Promise((resolve) => seat.session.watch(auctionId, resolve, onCurrent)),
  )
}
