/** Random commands of a desk and its bidders on one live sale, for the fuzzer and the recorded histories. */

import { Random } from '../../../lib/runtime/random.ts'
import type { EntryTuple } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale, terms } from './sale.ts'

/** A recorded history is JSON, so these are all finite. */
const oddAmounts = [0, -1, 1.5, 2 ** 53, 2 ** 53 - 1]
const bidders = ['ann', 'bob', 'eve', 'zoe']

export class LiveStream {
  private readonly random: Random
  private readonly scene: Sale
  private readonly hasCorrections: boolean
  private lots = 0

  constructor(seed: number, scene: Sale, hasCorrections = false) {
    this.hasCorrections = hasCorrections
    this.random = new Random(seed)
    this.scene = scene
  }

  /** The commands that make the sale and its paddles. */
  begin(): Command[] {
    const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
    return [
      {
        type: 'configure_house',
        settings,
        features: Array.from(
          { length: this.hasCorrections ? featureNumbers.corrections : 16 },
          (_, at) => at + 1,
        ),
      },
      { type: 'open_ledger', seed: 'seed' },
      this.build('enlist_server', { serverId: 's1' }),
      this.build('create_sale', { terms: { ...standard, mode: 'live', limit: 90_000 } }, 'sam'),
      ...bidders.map((bidder) => this.build('enter_sale', { conditionsVersion: 1 }, bidder)),
    ]
  }

  next(): Command {
    const { random, scene } = this
    const latest = this.lots === 0 ? undefined : scene.view(lot(String(this.lots)))
    if (
      latest === undefined ||
      (latest.status !== 'scheduled' && this.chance(latest.status === 'open' ? 30 : 4))
    ) {
      const own = {
        ...terms,
        openingBid: 2_000,
        usesHouseIncrements: true,
        ...(this.chance(2) && { reserve: random.below(12_000) }),
      }
      return this.build(
        'create_auction',
        { auctionId: lot(String(++this.lots)), serverId: 's1', terms: own },
        'sam',
      )
    }
    const auctionId = this.chance(8) ? lot(String(1 + random.below(this.lots))) : latest.id
    const amount = this.chance(30)
      ? random.pick(oddAmounts)
      : latest.askingBid + random.pick([0, 0, -900, 130, 2_700])
    const paddle = 1 + random.below(5)
    const bidder = random.pick(bidders)
    const maybe = (fields: object): object => (this.chance(2) ? fields : {})
    const bid = [
      `place_bid`,
      { amount, kind: this.chance(4) ? 'exact' : 'max', ...maybe({ mustNotLower: true }) },
      bidder,
    ] as const
    const floor = [
      'place_floor_bid',
      { amount, paddle: this.chance(4) ? paddle : 0, ...maybe({ byTelephone: true }) },
    ] as const
    const hammer = ['hammer_lot', { ...maybe({ paddle }), ...maybe({ belowReserve: true }) }] as const
    const written = [
      'enter_written_bid',
      { paddle, kind: 'telephone', ...(!this.chance(5) && { amount }), ...maybe({ mayLower: true }) },
    ] as const
    const always: Choice[] = [
      [
        'enter_paper_result',
        { paddle, amount, ...maybe({ belowReserve: true }), ...maybe({ overrides: true }) },
      ],
      this.chance(2)
        ? [
            'edit_auction',
            {
              patch: random.pick([
                { title: `Lot ${paddle}` },
                { reserve: null },
                { lotFee: paddle },
                { durationMs: 9 },
              ]),
              reason: 'A slip',
            },
          ]
        : [
            'admit_bidder',
            {
              bidderId: bidder,
              status: this.chance(9) ? 'refused' : 'approved',
              limit: random.pick([6_000, 900_000, 900_000]),
              ...maybe({ number: paddle }),
            },
          ],
      ['conduct', { serverId: 's1', epoch: 1 }],
    ]
    const before: Choice[] = [
      bid,
      bid,
      bid,
      written,
      written,
      written,
      ['withdraw_written_bid', { paddle }],
      ['open_lot', {}],
      ['open_lot', {}],
    ]
    const during: Choice[] = [
      ...[bid, bid, floor, floor, floor, floor, hammer, hammer],
      ['set_asking_bid', { amount }],
      ['retract_bid', {}],
      [random.pick(['pass_lot', 'close_auction', 'pause_auction']), {}],
    ]
    if (this.hasCorrections) {
      const entered: Choice = ['enter_written_bid', { paddle, kind: 'written', amount, mayLower: true }]
      const executed: Choice = ['execute_written_bid', { paddle, ...maybe({ holdsBid: true }) }]
      const removed: Choice = [random.pick(['remove_bids', 'remove_sale_bids']), { bidderId: bidder }]
      before.push(entered, entered, removed)
      during.push(bid, bid, bid, floor, written, entered, executed, executed, removed, removed)
      during.push(['retract_bid', {}], ['retract_bid', {}], ['restart_lot', {}], ['withdraw_bid', {}, bidder])
    }
    const byStatus: Record<string, Choice[]> = {
      scheduled: before,
      open: during,
      paused: [['resume_auction', {}], hammer],
    }
    const [type, fields, subject] = random.pick([
      ...always,
      ...(byStatus[latest.status] ?? [['reopen_lot', {}], ['reopen_lot', {}], hammer]),
    ])
    return this.build(type, { auctionId, ...fields }, subject)
  }

  /** The codec drops the fields that a command does not have. */
  private build(type: string, fields: object, subject = 'abe'): Command {
    return {
      type,
      subject,
      requestId: this.scene.nextRequest(),
      operator: false,
      saleId,
      ...fields,
    } as unknown as Command
  }

  private chance(times: number): boolean {
    return this.random.below(times) === 0
  }
}

type Choice = readonly [type: string, fields: object, subject?: string]

export function recordLiveSale(hasCorrections = false): EntryTuple[] {
  const scene = new Sale()
  const stream = new LiveStream(1, scene, hasCorrections)
  scene.apply(...stream.begin())
  for (let at = 0; at < (hasCorrections ? 250 : 120); at++) scene.pass(100).apply(stream.next())
  return scene.entries
}
