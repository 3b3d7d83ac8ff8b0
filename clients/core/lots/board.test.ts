import { expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { boardLotsMax } from '../../../protocol/limits.ts'
import { Session } from '../session.ts'
import { FakeTransport } from '../testing/fake-transport.ts'
import { subscribed } from '../testing/frames.ts'
import { openBoard } from './board.ts'

const { auction: card } = subscribed(0)
const { id } = card

function open(hasBoards = true) {
  const clock = new ManualClock()
  const transport = new FakeTransport()
  const session = new Session({ url: 'http://a.test', transport, clock, random: () => 0, newId: () => 'r' })
  const board = openBoard(session)
  const lot = board.lot(id)
  lot.subscribe(() => undefined)

  const socket = transport.last
  const hello = { type: 'hello', version: 1, sessionId: 's', serverTime: 0, heartbeatMs: 60_000 } as const
  socket.accept()
  socket.push({ ...hello, ...(hasBoards && { hasBoards }) })

  const findAskedId = () => socket.sentOf('board').at(-1)?.id ?? 0
  function answer(changes: Partial<AuctionView> = {}): void {
    socket.push({
      type: 'board_set',
      replyTo: findAskedId(),
      nextMs: 2_000,
      cards: [{ ...card, seq: 2, ...changes }],
      standings: [{ id, seq: 2, you: { status: 'winning', maxBid: 500 } }],
    })
  }
  return { answer, board, clock, findAskedId, lot, socket }
}

it('BOARD2 "outbid" changes a card immediately, and an older tick does not undo that', () => {
  const { answer, lot, socket } = open()
  answer()
  const you = { status: 'outbid' } as const
  socket.push({ type: 'outbid', auctionId: id, seq: 4, epoch: 1, serverTime: 0, price: 600, you })
  socket.push({
    type: 'tick',
    nextMs: 2_000,
    rows: [{ ...card, seq: 3, price: 300 }],
    standings: [{ id, seq: 3, you: { status: 'winning', maxBid: 500 } }],
  })
  expect(lot.getSnapshot()).toMatchObject({
    standing: 'outbid',
    auction: { price: 600, you: { maxBid: 500 } },
  })
})

it('BOARD4 a card is not live while its ticks are late, even if other frames arrive', () => {
  const { answer, clock, lot, socket } = open()
  answer()
  for (let second = 0; second < 5; second++) {
    expect(lot.getSnapshot().isLive).toBe(true)
    clock.advance(1_000)
    socket.push({ type: 'server_status', otherUrls: [] })
  }
  expect(lot.getSnapshot().isLive).toBe(false)

  socket.push({ type: 'tick', nextMs: 2_000 })
  expect(lot.getSnapshot().isLive).toBe(true)
})

it('BOARD1 a busy server is asked again, for the cards that are then on the screen', () => {
  const { board, clock, findAskedId, socket } = open()
  board.lot('zither').subscribe(() => undefined)
  socket.push({ type: 'error', replyTo: findAskedId(), code: 'overloaded', message: '' })
  clock.advance(500)
  expect(socket.sentOf('board').map(({ lots }) => lots)).toEqual([[id], [id, 'zither']])
})

it('BOARD6 a server without boards gets watches', () => {
  const { lot, socket } = open(false)
  socket.push(subscribed(socket.sentOf('subscribe')[0]?.id ?? 0))
  expect(socket.sentOf('board')).toEqual([])
  expect(lot.getSnapshot()).toMatchObject({ auction: card, isLive: true })
})

it("BOARD6 an auctioneer's lot is watched while it is open, and so are lots that do not fit", () => {
  const { answer, board, clock, lot, socket } = open()
  answer({ live: true })
  for (let at = 1; at <= boardLotsMax; at++) board.lot(`lot-${at}`).subscribe(() => undefined)
  clock.advance(0)
  expect(socket.sentOf('subscribe').map(({ auctionId }) => auctionId)).toEqual([id, 'lot-100'])

  answer({ live: true, status: 'passed' })
  expect(socket.sentOf('unsubscribe')).toMatchObject([{ auctionId: id }])
  expect(lot.getSnapshot().auction?.status).toBe('passed')
})

it('CLIENT52 a card says that the token was refused, also if it is shown afterwards', () => {
  const { answer, board, lot, socket } = open()
  answer()
  socket.drop(4401)
  expect(lot.getSnapshot()).toMatchObject({ isLive: false, error: expect.any(Error) })

  const later = board.lot('zither')
  later.subscribe(() => undefined)
  expect(later.getSnapshot().error).toBe(lot.getSnapshot().error)
})
