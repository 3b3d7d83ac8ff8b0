/** Every kind of trouble, at random moments of a sale whose lots extend alone or in closing groups. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { recoveryMsDefault } from '../../../../protocol/auctions/recovery.ts'
import type { AuctionId, ServerId } from '../../../../protocol/ids.ts'
import type { CommandOf } from '../../core/domain.ts'
import { limits } from '../../core/limits.ts'
import { lot, Room } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { bySchedule } from '../auctions/commands.ts'

type Report = Pick<CommandOf<'conduct'>, 'sentAway' | 'service'>

const softClose = { windowMs: 45_000, extensionMs: 45_000 }
const waitMsMax = 120_000

/** `s1` owns the lots, and `s2` only has bidders. */
class TimedSale extends Room {
  readonly #ids: AuctionId[] = []
  #amount = 0
  #running = ['s2', 's1']

  constructor(groups: readonly (string | undefined)[], closesEveryMs: number) {
    const terms = { closesAtMs: startMs + 20_000, closesEveryMs, softClose, extendsAlone: true }
    super(terms, { ...limits, waitMsMax })
    this.enlist('s2')
    this.enter('ann', 'ben')
    for (const [index, closingGroup] of groups.entries()) {
      const number = String(index + 1)
      this.lot(number, { durationMs: bySchedule, ...(closingGroup && { closingGroup }) })
      this.#ids.push(lot(number) as AuctionId)
    }
  }

  /** In the order of their closes. */
  listOpen(): AuctionId[] {
    const open = this.#ids.filter((id) => this.view(id).status === 'open')
    return open.sort((x, y) => this.view(x).closesAt - this.view(y).closesAt)
  }

  readCloses(ids: readonly AuctionId[]): number[] {
    return ids.map((id) => this.view(id).closesAt)
  }

  raise(id: AuctionId): void {
    this.#amount += 1_000
    this.accept(this.#amount % 2_000 === 0 ? 'ann' : 'ben', this.#amount, 'exact', id)
  }

  beat(id: string, report: Report = {}): void {
    const serverId = id as ServerId
    const { epoch = 0 } = this.state.servers.get(serverId) ?? {}
    this.apply({ type: 'conduct', serverId, epoch, hasClients: true, service: 'serving', ...report })
  }

  runFor(ms: number, report: Report = {}): void {
    for (const untilMs = this.atMs + ms; this.atMs < untilMs;) {
      this.pass(Math.min(500, untilMs - this.atMs))
      for (const id of this.#running) this.beat(id, report)
    }
  }

  loseOtherServer(): void {
    this.#running = ['s1']
  }
}

/** Each begins a second before a close, and lasts beyond it. */
const troubles: Record<string, (sale: TimedSale) => void> = {
  'a quick restart': (sale) => sale.pass(3_000).enlist('s1'),
  'a slow restart': (sale) => sale.pass(70_000).enlist('s1'),
  'the death of another server'(sale) {
    sale.loseOtherServer()
    sale.runFor(4_000)
  },
  'a planned stop'(sale) {
    sale.beat('s2', { sentAway: { bidders: [1], withinMs: 10_000 } })
    sale.ask({ type: 'release_server', serverId: 's2' as ServerId, epoch: 1 })
    sale.loseOtherServer()
    sale.runFor(4_000)
  },
  'a slow return'(sale) {
    sale.pass(8_000).enlist('s1')
    sale.runFor(70_000, { service: 'returning' })
  },
  'an overload': (sale) => sale.runFor(70_000, { service: 'busy' }),
  'a stall': (sale) => sale.pass(1_800),
}

const evenings = fc.record({
  groups: fc.array(fc.constantFrom(undefined, undefined, 'a', 'b'), { minLength: 3, maxLength: 10 }),
  closesEveryMs: fc.constantFrom(2_000, 10_000, 20_000),
  bids: fc.array(fc.record({ afterMs: fc.integer({ min: 1, max: 15_000 }), pick: fc.nat(9) }), {
    maxLength: 6,
  }),
})
type Evening = typeof evenings extends fc.Arbitrary<infer Value> ? Value : never

/** Plays the late bids, and stops a second before the next close. */
function playUntilClose({ bids, closesEveryMs, groups }: Evening): TimedSale {
  const sale = new TimedSale(groups, closesEveryMs)
  for (const { afterMs, pick } of bids) {
    sale.runFor(afterMs)
    const open = sale.listOpen()
    fc.pre(open.length > 0)
    sale.raise(open[pick % open.length] as AuctionId)
  }

  const [nextMs = 0] = sale.readCloses(sale.listOpen())
  fc.pre(nextMs - sale.atMs >= 1_000)
  sale.runFor(nextMs - 1_000 - sale.atMs)
  return sale
}

async function forEvenings(check: (sale: TimedSale, evening: Evening) => void): Promise<void> {
  const property = fc.property(evenings, (evening) => check(playUntilClose(evening), evening))
  await fc.assert(property, { numRuns: 40 })
}

function expectWholeGroups(sale: TimedSale, { groups }: Evening): void {
  for (const name of ['a', 'b']) {
    const ids = groups.flatMap((group, index) =>
      group === name ? (lot(String(index + 1)) as AuctionId) : [],
    )
    expect(new Set(sale.readCloses(ids)).size, `closes of group ${name}`).toBeLessThanOrEqual(1)
  }
}

it.each(Object.entries(troubles))('FAIR3, TURN3: a bid that %s has held up finds its lot open', (_, strike) =>
  forEvenings((sale, evening) => {
    const open = sale.listOpen()
    strike(sale)
    sale.raise(open[0] as AuctionId)
    sale.runFor(500)

    expect(sale.listOpen()).toHaveLength(open.length)
    expectWholeGroups(sale, evening)
    sale.check()
  }),
)

it.each(Object.entries(troubles))(
  'TURN2: %s keeps the order, and adds at most the recovery time',
  (_, strike) =>
    forEvenings((sale, evening) => {
      const open = sale.listOpen()
      const before = sale.readCloses(open)
      const struckMs = sale.atMs
      strike(sale)
      sale.runFor(500)

      const after = sale.readCloses(open)
      for (const [index, closeMs] of after.entries()) {
        const oldMs = before[index] as number
        const earlier = after.filter((_, other) => (before[other] as number) < oldMs)
        expect(closeMs, `the close of ${open[index]}`).toBeGreaterThan(Math.max(0, ...earlier))
        expect(closeMs - oldMs).toBeLessThanOrEqual(sale.atMs - struckMs + recoveryMsDefault)
      }
      expectWholeGroups(sale, evening)
    }),
)

it('FAIR14: an endless overload delays the end of the sale by no more than the limit', () =>
  forEvenings((sale) => {
    const endMs = Math.max(...sale.readCloses(sale.listOpen()))
    sale.runFor(endMs + waitMsMax + 1_000 - sale.atMs, { service: 'busy' })
    expect(sale.listOpen()).toEqual([])
  }))
