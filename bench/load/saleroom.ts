/**
 * Thousands of bidders on a server that is about to be killed. Some run the real client from clients/core,
 * which decides when and where to reconnect, with cheaper sockets. The others replay them.
 */
import { setTimeout } from 'node:timers/promises'
import { chunk, range } from 'es-toolkit'
import { newId, platformClock, Session, type Transport } from '../../clients/core/index.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { spreadOf } from '../report.ts'
import type { LoseOrder, ReturnReport, SaleroomOrder } from './orders.ts'
import { RawSocket } from './raw-socket.ts'
import { type Counts, SeatCopy } from './seat-copy.ts'
import { tokenOf } from './token.ts'
import { until } from './until.ts'

const seatedAtOnce = 50
const amountStep = 20_000
const returnMsMax = 60_000
/** Each copy follows the previous one after this long, so that copies do not arrive together. */
const copyDelayMs = 5
const checkMs = 10

interface Seat {
  readonly session: Session
  readonly copies: readonly SeatCopy[]
  readonly lots: readonly AuctionId[]
  /** Lots whose view may be out of date. */
  staleCount: number
  /** When all of its lots were up to date again. */
  currentMs: number | undefined
}

export class Saleroom {
  readonly #seats: Seat[] = []
  readonly #amounts = new Map<string, number>()
  readonly #counts: Counts = { attempts: 0, refused: 0 }

  /** Connects the bidders. Each bids on its lots and watches them. */
  async seat(order: SaleroomOrder): Promise<void> {
    const { auctionIds, bidders, copiesEach, firstSeat, lotsEach } = order
    // No earlier bid can be higher than this.
    for (const id of auctionIds) this.#amounts.set(id, firstSeat * amountStep)

    const parties = chunk(range(firstSeat, firstSeat + bidders), 1 + copiesEach)
    const partiesAtOnce = Math.ceil(seatedAtOnce / (1 + copiesEach))
    for (const some of chunk([...parties.entries()], partiesAtOnce))
      await Promise.all(some.map(([at, numbers]) => this.#seatOne(order, at, numbers)))

    for (const seats of chunk(this.#seats, partiesAtOnce)) {
      await Promise.all(seats.flatMap(watchAll))
      await waitForCopies(seats, ({ subscribedCount }) => subscribedCount >= lotsEach)
    }
  }

  /** The first of these bidders runs the client, and the others copy it. */
  async #seatOne(order: SaleroomOrder, at: number, numbers: readonly number[]): Promise<void> {
    const { auctionIds, lotsEach, operatorToken, urls } = order
    const [url = '', ...otherUrls] = urls
    const [token = '', ...otherTokens] = await Promise.all(
      numbers.map((number) => tokenOf(url, operatorToken, `seat-${number}`)),
    )
    const copies = otherTokens.map((own, copy) => new SeatCopy(own, (copy + 1) * copyDelayMs, this.#counts))
    const session = new Session({
      url,
      otherUrls,
      token: () => token,
      transport: this.#transport(token, copies),
      batches: true,
      clock: platformClock,
      random: Math.random,
      newId,
    })
    const lots = range(lotsEach).map(
      (lot) => auctionIds[(at * lotsEach + lot) % auctionIds.length] as AuctionId,
    )
    const seat: Seat = { session, copies, lots, staleCount: 0, currentMs: undefined }
    this.#seats.push(seat)

    await Promise.all(lots.map((auctionId) => this.#bid(session, auctionId)))
    for (const copy of copies) for (const auctionId of lots) copy.bid(auctionId, this.#raise(auctionId))
    await waitForCopies([seat], ({ answeredBidCount }) => answeredBidCount === lotsEach)
  }

  /** Measures the recovery from the moment of the kill. */
  async lose({ bids: isBidding, killAtMs }: LoseOrder): Promise<ReturnReport> {
    const counts = this.#counts
    counts.refused = 0
    counts.attempts = 0
    const beganMs = performance.now() + killAtMs - Date.now()
    const everybody = this.#seats.flatMap((seat) => [seat, ...seat.copies])
    for (const bidder of everybody) bidder.currentMs = undefined
    const bids = (isBidding ? this.#seats : []).map(async ({ lots, session }) => {
      await new Promise((resolve) => session.on('state', resolve))
      await this.#bid(session, lots[0] as AuctionId)
      return performance.now() - beganMs
    })

    const isBack = ({ currentMs }: Pick<Seat, 'currentMs'>): boolean => currentMs !== undefined
    let lateMsMax = 0
    while (!everybody.every(isBack) && performance.now() < beganMs + returnMsMax) {
      const dueMs = performance.now() + checkMs
      await setTimeout(checkMs)
      lateMsMax = Math.max(lateMsMax, performance.now() - dueMs)
    }

    const back = everybody.filter(isBack)
    return {
      current: spreadOf(back.map(({ currentMs = 0 }) => currentMs - beganMs)),
      bids: spreadOf(await Promise.all(bids)),
      notBack: everybody.length - back.length,
      furtherAttempts: counts.attempts - everybody.length,
      refused: counts.refused,
      lateMsMax: Math.round(lateMsMax),
    }
  }

  #raise(auctionId: AuctionId): number {
    const amount = (this.#amounts.get(auctionId) ?? 0) + amountStep
    this.#amounts.set(auctionId, amount)
    return amount
  }

  #bid(session: Session, auctionId: AuctionId): Promise<unknown> {
    return session.placeBid({ auctionId, amount: this.#raise(auctionId) })
  }

  #transport(token: string, copies: readonly SeatCopy[]): Transport {
    return {
      open: (url, [subprotocol = ''], handlers) => {
        this.#counts.attempts += 1
        const address = new URL(url.replace(/^ws/, 'http'))
        const copiedLines = copies.map((copy) => copy.open(address))
        let socket: RawSocket | undefined
        let isClosed = false
        const text = (bytes: Buffer, from: number, to: number): void => {
          const message = bytes.toString('utf8', from, to)
          if (message.startsWith('{"type":"error"')) this.#counts.refused += 1
          handlers.onMessage(message)
        }
        const closed = (code: number): void => handlers.onClose(code, '')
        RawSocket.open(address, token, { text, closed }).then(
          (opened) => {
            socket = opened
            if (isClosed) opened.close()
            else handlers.onOpen(subprotocol)
          },
          () => closed(1006),
        )

        return {
          send(data) {
            const frame = data as string
            socket?.send(frame)
            if (!frame.includes('"place_bid"')) for (const line of copiedLines) line.send(frame)
          },
          close() {
            isClosed = true
            socket?.close()
            for (const line of copiedLines) line.close()
          },
        }
      },
    }
  }
}

async function waitForCopies(seats: readonly Seat[], isDone: (copy: SeatCopy) => boolean): Promise<void> {
  const copies = seats.flatMap((seat) => seat.copies)
  const endMs = performance.now() + returnMsMax
  await until(() => copies.every(isDone) || performance.now() > endMs)
  if (!copies.every(isDone)) throw new Error('a replayed bidder was refused, or got no response')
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
