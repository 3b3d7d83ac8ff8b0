/** Random walks over lots of every format, with amounts between the steps of the ladder and at the largest amount. */
import { expect, it } from 'vitest'
import { Random } from '../../../../lib/runtime/random.ts'
import { amountMax } from '../../../../protocol/money.ts'
import type { Command } from '../../core/domain.ts'
import { decodeEvent, encodeEvent } from '../../core/events.ts'
import { stateHash } from '../../state.ts'
import { lot, Room, saleId } from '../../testing/room.ts'
import type { AuctionTerms } from './commands.ts'

const bidders = ['ann', 'bob', 'eve']
const formats: readonly object[] = [
  { format: 'reverse' },
  { format: 'reverse', formatTerms: { visibility: 'rank' } },
  { format: 'sealed' },
  { format: 'vickrey' },
  { format: 'multi_unit', formatTerms: { quantity: 3 } },
  { format: 'dutch', formatTerms: { floor: 0, fallBy: 700, fallEveryMs: 1_000 } },
]

function walk(seed: number, accepted: Set<string>): void {
  const random = new Random(seed)
  const maybe = (fields: object): object => (random.below(2) === 0 ? fields : {})
  const base = random.pick([0, 1_000, 1_000, 1_000, Math.floor(amountMax / 3), amountMax - 500])
  const amount = (): number => Math.min(amountMax, base + 25 * random.below(22))
  const charges = {
    premium: [{ from: 0, basisPoints: 2_500 }],
    taxBasisPoints: 471.2,
    taxOn: 'both',
    feePerLot: 1,
  }
  const room = new Room({ ...maybe({ mode: 'live' }), ...maybe({ charges }) })
  room.ask({ type: 'open_ledger', seed: 'seed' })
  room.enter(...bidders)
  const send = (type: string, fields: object, subject = 'sam'): void => {
    const command = { type, ...room.by(subject), operator: false, saleId, ...fields } as unknown as Command
    const { events, replies } = room.apply(command)
    if (replies[0]?.ok === true) accepted.add(type)
    for (const event of events) decodeEvent(encodeEvent(event))
  }
  for (const number of ['1', '2', '3']) {
    const reserve = amount()
    const english = {
      reserve,
      buyNow: Math.min(amountMax, reserve + random.pick([0, 0, 25])),
      ...maybe({ bidsOnLadder: true }),
    }
    const terms = {
      openingBid: base + random.pick([0, 25]),
      increments: [{ from: 0, step: random.pick([100, 200]) }],
      ...maybe({ opensAtMs: room.atMs + 5_000 }),
      ...(random.below(3) === 0 ? { ...random.pick(formats), ...maybe({ reserve }) } : english),
    }
    if (!room.lot(number, terms as Partial<AuctionTerms>).ok) continue
    for (let step = 0; step < 40; step++) {
      const paddle = random.below(4)
      const bidder = random.pick(bidders)
      const bid = [
        'place_bid',
        { amount: amount(), kind: random.pick(['max', 'max', 'exact']) },
        bidder,
      ] as const
      const asking = ['set_asking_bid', { amount: amount() }] as const
      const reopen = ['reopen_lot', {}] as const
      const [type, fields, subject] = random.pick<readonly [string, object, string?]>([
        ...[bid, bid, bid, bid, asking, asking, reopen, reopen],
        ['buy_now', {}, bidder],
        ['withdraw_bid', {}, bidder],
        ['place_floor_bid', { paddle, amount: amount() }],
        ['enter_written_bid', { paddle, kind: 'telephone', amount: amount() }],
        ['open_lot', {}],
        ['retract_bid', {}],
        ['resume_auction', {}],
        [
          'edit_auction',
          { patch: { [random.pick(['reserve', 'buyNow', 'openingBid'])]: amount() }, reason: 'A slip' },
        ],
        random.pick<readonly [string, object]>([
          ['hammer_lot', { ...maybe({ paddle }), ...maybe({ belowReserve: true }) }],
          [
            'enter_paper_result',
            { paddle, amount: amount(), belowReserve: true, ...maybe({ overrides: true }) },
          ],
          [random.pick(['close_auction', 'cancel_auction', 'pass_lot', 'pause_auction']), {}],
        ]),
      ])
      room.pass(random.pick([0, 100]))
      send(type, { auctionId: lot(number), ...fields }, subject)
    }
    send('close_auction', { auctionId: lot(number) })
  }
  const payers = bidders.map((payerId) => ({ payerId }))
  send('issue_invoices', { bookId: saleId, groupId: 0, keepMs: 1_000, payers })
  const hash = stateHash(room.state)
  expect(stateHash(room.restart().state)).toBe(hash)
}

it('STORE18: no valid command on a lot breaks an invariant, or makes an event or a row that cannot be read back', () => {
  const accepted = new Set<string>()
  for (let seed = 1; seed <= Number(process.env['MARTILLO_CASES'] ?? 100); seed++)
    try {
      walk(seed, accepted)
    } catch (cause) {
      throw new Error(`seed ${seed}`, { cause })
    }
  expect([...accepted]).toEqual(
    expect.arrayContaining(['buy_now', 'reopen_lot', 'retract_bid', 'hammer_lot', 'issue_invoices']),
  )
})
