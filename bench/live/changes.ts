/** The changes of an evening, and how to recognise each in the responses that must show it. */
import { readLotRanges } from '../../protocol/auctions/lot-ranges.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { billPath, type FullRoom } from './full-room.ts'
import type { Shows } from './open-page.ts'

export interface Change {
  /** It changes every guest's own record. */
  readonly isForEveryGuest?: true
  /** By path. */
  readonly shown: Readonly<Record<string, Shows>>
  act(): Promise<unknown>
}

type Guest = FullRoom['guests'][number]

const has =
  (text: string): Shows =>
  (body) =>
    body.includes(text)
const lacks =
  (text: string): Shows =>
  (body) =>
    !body.includes(text)

/** For a part of a response that the room's bidding does not change. */
function differs({ pages }: FullRoom, path: string, part = /.+/g): Record<string, Shows> {
  const select = (body: string | undefined): string => String(body?.match(part))
  const before = new Set(pages.map((page) => select(page.findBody(path))))
  return { [path]: (body) => !before.has(select(body)) }
}

function moveMoney(room: FullRoom, kind: 'payments' | 'refunds', body: object): Change {
  const { guests, http, paths } = room
  return {
    shown: {
      ...differs(room, billPath(guests[0] as Guest), /"balance":\d+/),
      ...differs(room, paths.invoice),
      ...differs(room, paths.balances),
      ...differs(room, paths.history),
    },
    act: () => http.send('POST', `${paths.invoice}/${kind}`, { method: 'cash', ...body }),
  }
}

/** Each round has a lot of its own, on which the first guest bids. */
const findLotId = ({ saleId }: FullRoom, round: number): string => `${saleId}:${round}`

export const changes: Readonly<Record<string, (room: FullRoom, round: number) => Change>> = {
  'a guest registers'(room, round) {
    const { guests, paths, saleId, url } = room
    const name = `Latecomer ${round}`
    const list = guests.length + round > 1_000 ? paths.laterGuests : paths.guestList
    return {
      shown: { ...differs(room, paths.door), [list]: has(name) },
      act: () => houseHttp(url).send('POST', '/buyers', { name, sale: { id: saleId } }),
    }
  },
  'a guest checks in': (room, round) => ({
    shown: differs(room, room.paths.door),
    act: () => room.http.send('POST', `${room.paths.sale}/arrivals`, { bidderId: room.guests[round]?.id }),
  }),
  'a payment': (room) => moveMoney(room, 'payments', { amount: 500, again: true }),
  'a refund': (room, round) => moveMoney(room, 'refunds', { amount: 100 + round, reason: 'Paid too much' }),
  'a first bid'(room, round) {
    const { guests, paths } = room
    const lotId = findLotId(room, round)
    return {
      shown: {
        [paths.progress]: lacks(`"${lotId}"`),
        [paths.prices]: (body) =>
          JSON.parse(body).lots.some(
            ({ bidCount, id }: { bidCount: number; id: string }) => id === lotId && bidCount > 0,
          ),
        [paths.noBids]: (body) => !readLotRanges(JSON.parse(body).lots, 100_000)?.includes(String(round)),
        [paths.leadersBids]: has(`"${lotId}"`),
      },
      act: () => (guests[0] as Guest).page.bid(lotId, 5_000),
    }
  },
  'a lot is corrected'(room, round) {
    const { http, paths } = room
    const title = `Corrected ${round}`
    return {
      shown: {
        ...differs(room, paths.index, /"version":"\w+"/),
        [paths.catalogue]: has(title),
        [paths.leadersBids]: has(title),
      },
      act: () => http.send('PATCH', `/auctions/${findLotId(room, round)}`, { title, reason: 'A misprint' }),
    }
  },
  'a lot is added'(room, round) {
    const { http, paths } = room
    const title = `Added ${round}`
    return {
      shown: {
        ...differs(room, paths.index, /"count":\d+/),
        ...differs(room, paths.home, /"lots":\d+/),
        [paths.catalogue]: has(title),
      },
      act: () => http.send('POST', `${paths.sale}/lots`, { lot: `${round}A`, title, openingBid: 5_000 }),
    }
  },
  'a lot is withdrawn'(room, round) {
    const { http, paths } = room
    const lotId = findLotId(room, round)
    return {
      shown: {
        ...differs(room, paths.index, /"over":\d+/),
        ...differs(room, paths.catalogue, /"cancelled"/g),
        [paths.leadersBids]: lacks(`"${lotId}"`),
      },
      act: () => http.send('POST', `/auctions/${lotId}/cancel`, { reason: 'Broken' }),
    }
  },
  'the close is extended': (room) => ({
    shown: differs(room, room.paths.sale, /"closesAt":\d+/),
    act: () => room.http.send('POST', `${room.paths.sale}/extend`, { byMs: 60_000 }),
  }),
  'the way to pay is corrected'({ guests, http }, round) {
    const paymentInstructions = `Transfer to account ${round}`
    return {
      isForEveryGuest: true,
      shown: Object.fromEntries(guests.map((guest) => [billPath(guest), has(paymentInstructions)])),
      act: () => http.send('POST', '/house', { paymentInstructions }),
    }
  },
}
