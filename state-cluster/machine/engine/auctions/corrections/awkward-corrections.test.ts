/** Corrections among everything else that moves a price: edits, withdrawn maxima, asking bids and buy-now. `MARTILLO_CASES` runs more. */
import { expect, it } from 'vitest'
import { Random } from '../../../../../lib/runtime/random.ts'
import type { Command, StreamEvent } from '../../../core/domain.ts'
import { lot, Room, saleId } from '../../../testing/room.ts'
import { terms } from '../../../testing/sale.ts'
import { violationsOf } from '../../../violations.ts'
import type { TermsRecorded } from '../../ledger/events.ts'
import { replayAuction } from '../../ledger/replay.ts'

const guests = ['ann', 'bob', 'eve']

function play(seed: number): number {
  const random = new Random(seed)
  const room = new Room(random.pick([{}, { mode: 'silent' }, { mode: 'live' }, { mode: 'live' }] as const))
  const format = random.pick(['english', 'english', 'english', 'english', 'sealed', 'reverse'])
  const sign = format === 'reverse' ? -1 : 1
  const auctionId = sign < 0 || random.chance(0.1) ? 'a1' : lot('1')
  const events: StreamEvent[] = []
  const send = (type: string, fields: object = {}, by = 'sam') => {
    const command = { type, ...room.by(by), operator: false, serverId: 's1', saleId, auctionId, ...fields }
    events.push(...room.pass(1).apply(command as unknown as Command).events)
    expect(violationsOf(room.state), `seed ${seed}, ${type}`).toEqual([])
  }
  send('open_ledger', { seed: 'seed' })
  room.enter(...guests)
  const reserve = 10_000 + sign * random.below(1_500)
  const own = {
    format,
    openingBid: 10_000,
    increments: [{ from: 0, step: 100 }],
    ...(format !== 'sealed' && random.chance(0.5) && { bidsOnLadder: true }),
    ...(random.chance(0.6) && { reserve: reserve - (reserve % 100) }),
    ...(format === 'english' && random.chance(0.3) && { buyNow: 11_600 }),
  }
  send('create_auction', { terms: { ...terms, ...own } })
  for (let step = 0; step < 70; step++) {
    const { askingBid, status } = room.view(auctionId)
    const amount = askingBid + sign * random.pick([0, 0, -50, -100, 30, 100, 450])
    const guest = random.pick(guests)
    const paddle = random.below(4)
    const bid = () => send('place_bid', { amount, kind: random.pick(['max', 'max', 'exact']) }, guest)
    const undo = () => send('retract_bid')
    if (status !== 'open' && random.chance(0.3)) send(status === 'scheduled' ? 'open_lot' : 'reopen_lot')
    random.pick([
      ...[bid, bid, bid, bid, undo, undo],
      () => send('place_floor_bid', { amount, paddle, ...(random.chance(0.6) && { byTelephone: true }) }),
      () => send('enter_written_bid', { amount, paddle, kind: random.pick(['written', 'telephone']) }),
      () => send('execute_written_bid', { paddle, holdsBid: random.chance(0.7) }),
      () => send('remove_bids', { bidderId: guest }),
      () => send('withdraw_bid', {}, guest),
      () => send('set_asking_bid', { amount }),
      () =>
        send('edit_auction', {
          patch: random.pick([{ title: `${step}` }, { reserve: amount }]),
          reason: 'A slip',
        }),
      () =>
        random.chance(0.3)
          ? send('buy_now', {}, guest)
          : send(random.pick(['restart_lot', 'hammer_lot']), { paddle }),
    ])()
    if (step % 20 === 19) room.check()
  }
  send('cancel_auction')
  const recorded = events.find(({ type }) => type === 'terms_recorded') as TermsRecorded
  const replayed = replayAuction(recorded, events)
  expect(replayed.ok, `seed ${seed}: ${JSON.stringify(replayed)}`).toBe(true)
  return events.filter((event) => 'seqs' in event).length
}

it('UNDO1, LEDGER10: a corrected auction keeps its invariants, restarts, and passes the audit', () => {
  let removals = 0
  for (let seed = 1; seed <= Number(process.env['MARTILLO_CASES'] ?? 40); seed++) removals += play(seed)
  expect(removals).toBeGreaterThan(20)
}, 600_000)
