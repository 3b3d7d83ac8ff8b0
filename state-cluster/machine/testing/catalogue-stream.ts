/**
 * Random commands on two sales, from their drafts to their removal.
 *
 * The stream reads the state, so that most commands fit the stage of their sale. It depends only on its seed and that state.
 */
import { Random } from '../../../lib/runtime/random.ts'
import type { AuctionId, SaleId, ServerId } from '../../../protocol/ids.ts'
import { noCharges } from '../../../protocol/sales/charges.ts'
import type { Command } from '../core/domain.ts'
import { limits } from '../core/limits.ts'
import { bySchedule } from '../engine/auctions/commands.ts'
import type { Sale } from '../engine/auctions/sales/sales.ts'
import { buildDraftCommand, draftCommandKinds } from './drafts.ts'
import { standard } from './room.ts'
import { type Sale as Scene, terms } from './sale.ts'
import { oddAmounts } from './streams.ts'

const bidders = ['ann', 'bob', 'eve']
const numbers = ['1', '2', '2A', '3', '4', '5']
/** How long a sale takes new lots before its seller winds it up. */
const saleLifeMs = 60_000
const extremes = [...oddAmounts, 1, limits.opensAtMsMax, limits.durationMsMax, limits.softCloseMsMax]

type Fields = Readonly<Record<string, unknown>>

export class CatalogueStream {
  /** Set it before the first step. */
  hasSections = false
  /** Set it before the first step. */
  movesDates = false
  /** Set it before the first step. */
  hasGroups = false
  private readonly random: Random
  private readonly scene: Scene
  private readonly begunMs = new Map<SaleId, number>()
  /** The sales `fair` and `gala` get new ids, because their old lots keep their numbers. */
  private round = 0
  private serial = 0
  private queued: Fields[] = []

  constructor(seed: number, scene: Scene) {
    this.random = new Random(seed)
    this.scene = scene
  }

  /** Applies the next entry: a few commands, usually after the owners' heartbeats, and sometimes after an outage. */
  step(): ReturnType<Scene['apply']> {
    const { random, scene } = this
    scene.pass(random.chance(0.01) ? random.below(20_000) : random.below(500))
    const commands = Array.from({ length: 1 + random.below(3) }, () => this.next())
    if (random.chance(0.98))
      for (const serverId of ['s1', 's2'] as ServerId[])
        commands.splice(random.chance(0.8) ? 0 : commands.length, 0, {
          type: 'conduct',
          serverId,
          epoch: scene.state.servers.get(serverId)?.epoch ?? 1,
        })
    return scene.apply(...commands)
  }

  private next(): Command {
    const fields = this.queued.shift() ?? this.draw()
    const base = { subject: 'sam', requestId: `catalogue-${++this.serial}`, operator: false, serverId: 's1' }
    const { patch, terms: given } = fields
    const odd = this.random.chance(0.1) && { patch: this.spoil(patch), terms: this.spoil(given) }
    return { ...base, ...fields, ...odd } as unknown as Command
  }

  /** Replaces some numbers by invalid or extreme ones. */
  private spoil(value: unknown): unknown {
    if (typeof value === 'number') return this.random.chance(0.4) ? this.random.pick(extremes) : value
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, this.spoil(one)]))
  }

  private draw(): Fields {
    const { random, scene } = this
    if (random.chance(0.03))
      return buildDraftCommand(random.below(draftCommandKinds), random.below(1_000), ++this.serial) as never
    if (random.chance(0.01)) {
      const epoch = scene.state.servers.get('s2' as ServerId)?.epoch ?? 1
      return { type: random.chance(0.3) ? 'release_server' : 'enlist_server', serverId: 's2', epoch }
    }
    const saleId = (this.round === 0 || random.chance(0.05) ? 'fair' : `fair${this.round}`) as SaleId
    const sale = scene.state.sales.get(saleId)
    if (sale === undefined) return this.createSale(saleId)
    const lot = random.pick(numbers)
    const of = { saleId, auctionId: `${saleId}:${lot}` as AuctionId }
    if (scene.atMs - (this.begunMs.get(saleId) ?? scene.atMs) > saleLifeMs) return this.windUp(sale)
    if (sale.stage === 'draft' && random.chance(0.7))
      return random.pick([
        { type: 'create_auction', ...of, ...this.drawLot() },
        { type: 'create_auction', ...of, ...this.drawLot() },
        { type: 'delete_lot', saleId, lot: sale.firstDrafts(1)[0]?.split(':')[1] ?? lot },
        sale.drafts.size > 1 ? { type: 'publish_sale', saleId } : { type: 'enter_sale', saleId },
        { type: 'delete_lot', saleId, lot },
        { type: 'edit_auction', ...of, patch: {}, lot: random.pick(numbers) },
        { type: 'edit_sale', saleId, patch: { closesAtMs: this.soon(40_000) } },
      ])
    // The first public bid locks most terms, so each sale starts with few bids.
    const isEarly = scene.atMs - (this.begunMs.get(saleId) ?? 0) < 12_000
    const roll = random.below(isEarly ? 55 : 100)
    if (this.hasSections && roll % 20 === 0)
      return random.pick([
        {
          type: 'announce_sale',
          saleId,
          text: 'Hurry',
          forMs: random.below(9_000),
          byMail: random.chance(0.5),
        },
        { type: 'end_announcement', saleId },
        { type: 'switch_projector', saleId, screen: random.pick(['totals', 'lot']) },
      ])
    if (this.movesDates && roll % 12 === 1) {
      const byMs = random.below(30_000) - 12_000
      const shifts = [
        { fromMs: 0, byMs },
        { fromMs: this.soon(30_000), byMs: byMs + random.below(4_000) - 2_000 },
      ]
      const patch = random.chance(0.3) ? this.drawSalePatch() : {}
      return { type: 'edit_sale', saleId, patch, move: { shifts, seenVersion: sale.version }, reason: 'Snow' }
    }
    if (roll >= 96) {
      const action = random.pick(['extend', 'pause', 'resume', 'resume', 'close', 'reopen'])
      return {
        type: 'control_sale',
        saleId,
        action,
        spanMs: random.below(9_000),
        endedWithinMs: 20_000,
        ...this.drawSection(''),
      }
    }
    if (roll < 14) return { type: 'create_auction', ...of, ...this.drawLot() }
    if (roll < 28) return { type: 'edit_auction', ...of, patch: this.drawLotPatch(), ...this.drawReason() }
    if (roll < 37) return { type: 'edit_sale', saleId, patch: this.drawSalePatch(), ...this.drawReason() }
    if (roll < 42) return { type: 'enter_sale', saleId, subject: random.pick(bidders) }
    const isHidden = scene.state.auctions.inMemory(of.auctionId)?.status === 'scheduled'
    if (roll < 50 && isHidden) return this.drawBid(of.auctionId)
    return roll < 68 ? { ...of, ...this.drawStaffAct(of) } : this.drawBid(of.auctionId)
  }

  private createSale(saleId: SaleId): Fields {
    const { random } = this
    this.begunMs.set(saleId, this.scene.atMs)
    const drawn = {
      ...standard,
      ...(random.chance(0.8) && { closesAtMs: this.soon(30_000) + 10_000 }),
      ...(random.chance(0.8) && { closesEveryMs: 1_000 + random.below(4_000) }),
      ...(random.chance(0.5) && { opensAtMs: this.soon(9_000) }),
      ...(random.chance(0.5) && { softClose: this.drawSoftClose() }),
      ...(random.chance(0.3) && { limit: 5_000 }),
      ...this.drawSections(),
      ...(this.hasGroups && random.chance(0.7) && { extendsAlone: true }),
    }
    for (const bidderId of bidders.slice(1))
      this.queued.push({ type: 'admit_bidder', saleId, bidderId, status: 'approved' })
    return { type: 'create_sale', saleId, terms: drawn, ...(random.chance(0.7) && { isDraft: true }) }
  }

  /** Ends every lot and removes the sale. Its lots then get the commands that no longer fit. */
  private windUp(sale: Sale): Fields {
    const { random } = this
    const { id: saleId } = sale
    const ids = sale.lotsAfter(undefined, sale.lots.size)
    this.queued = [
      ...ids.map((auctionId) => ({ type: 'cancel_auction', auctionId })),
      { type: 'remove_sale', saleId },
      ...ids.map((auctionId) => ({ saleId, auctionId, ...this.drawStaffAct({ saleId, auctionId }) })),
    ]
    this.begunMs.delete(saleId)
    if (random.chance(0.8)) this.round++
    return { type: 'publish_lots', saleId }
  }

  private drawSections(): Fields {
    if (!this.hasSections) return {}
    const { random } = this
    const wine = {
      id: 'wine',
      title: 'Wine',
      mode: 'silent',
      ...(random.chance(0.8) && { closesAtMs: this.soon(30_000) + 10_000 }),
      ...(random.chance(0.3) && { opensAtMs: this.soon(9_000) }),
      ...(random.chance(0.4) && { extendsTogether: true }),
    }
    const stage = { id: 'stage', title: 'Stage', mode: 'live', ...(random.chance(0.3) && { roomOnly: true }) }
    return { sections: [wine, stage].filter(() => random.chance(0.9)) }
  }

  private drawSection(none: string | null): Fields {
    const isNamed = this.hasSections && this.random.chance(0.6)
    return isNamed ? { section: this.random.pick(['wine', 'stage', none]) } : {}
  }

  private soon(withinMs: number): number {
    return this.scene.atMs + this.random.below(withinMs)
  }

  private drawReason(): Fields {
    return this.random.chance(0.8) ? { reason: 'A correction' } : {}
  }

  private drawSoftClose(): Fields {
    return { windowMs: 1 + this.random.below(40_000), extensionMs: 1 + this.random.below(30_000) }
  }

  private drawFormat(): Fields {
    const formatTerms = { floor: 200, fallBy: 700, fallEveryMs: 500 + this.random.below(4_000) }
    return this.random.pick([
      ...Array.from({ length: 5 }, () => ({ format: 'english' })),
      { format: 'sealed' },
      { format: 'vickrey' },
      { format: 'dutch', openingBid: 3_000, formatTerms },
    ])
  }

  private drawLot(): Fields {
    const { random } = this
    const hasOwnTimes = random.chance(0.25)
    const drawn = {
      ...terms,
      durationMs: hasOwnTimes ? 500 + random.below(30_000) : bySchedule,
      ...this.drawFormat(),
      ...this.drawSection('wine'),
      ...(this.hasGroups && random.chance(0.5) && { closingGroup: random.pick(['gates', 'tyres']) }),
      ...(random.chance(0.3) && { opensAtMs: this.soon(15_000) }),
      ...(random.chance(0.4) && { reserve: 100 + random.below(3_000) }),
      ...(random.chance(0.1) && { buyNow: 4_000 }),
      ...(random.chance(0.2) && { softClose: this.drawSoftClose() }),
      ...(random.chance(0.2) && { usesHouseIncrements: true }),
      ...(random.chance(0.1) && { bidsOnLadder: true }),
      ...(random.chance(0.1) && { lotTerms: { related: ['eve'], fee: 50 } }),
    }
    return {
      terms: drawn,
      serverId: random.pick(['s1', 's2']),
      ...(hasOwnTimes && random.chance(0.4) && { closesAtMs: this.soon(30_000) }),
      ...(random.chance(0.3) && { private: [['notes', String(this.serial)]] }),
    }
  }

  private drawLotPatch(): Fields {
    const { random } = this
    if (this.hasSections && random.chance(0.5)) return this.drawSection(null)
    if (this.hasGroups && random.chance(0.4)) return { closingGroup: random.pick(['gates', 'tyres', null]) }
    const drawOne = (): Fields => {
      const amount = 1 + random.below(3_000)
      return random.pick([
        { title: `Lot ${amount}`, tags: [`tag-${amount % 4}`] },
        { reserve: amount },
        { reserve: amount >> 2 },
        { reserve: random.pick([null, amount]), hidesReserve: random.pick([null, true]) },
        { openingBid: amount },
        { buyNow: random.pick([null, 2 * amount]) },
        { durationMs: random.pick([bySchedule, 8 * amount]) },
        { opensAtMs: random.pick([null, this.soon(20_000) - 4_000]) },
        { softClose: random.pick([null, this.drawSoftClose()]) },
        { increments: [{ from: 0, step: 1 + (amount % 300) }], bidsOnLadder: random.pick([null, true]) },
        { lotFee: random.pick([null, amount]), related: random.pick([[], ['ann']]) },
        { softClose: null, buyNow: null, bidsOnLadder: null, ...this.drawFormat() },
      ])
    }
    return { ...drawOne(), ...(random.chance(0.2) && drawOne()) }
  }

  private drawSalePatch(): Fields {
    const { random } = this
    if (this.hasSections && random.chance(0.5)) return this.drawSections()
    const drawOne = (): Fields =>
      random.pick([
        { conditions: `Conditions ${this.serial}` },
        { charges: { ...noCharges, feePerLot: random.below(200) } },
        { currency: random.pick(['USD', 'USD', 'EUR']) },
        { limit: random.pick([null, random.below(6_000)]) },
        { closesAtMs: random.chance(0.1) ? null : this.soon(40_000) },
        { closesEveryMs: random.chance(0.2) ? null : 1_000 + random.below(6_000) },
        { opensAtMs: random.pick([null, this.soon(20_000) - 4_000]) },
        { softClose: random.pick([null, this.drawSoftClose()]) },
      ])
    return { ...drawOne(), ...(random.chance(0.3) && drawOne()) }
  }

  private drawBid(auctionId: AuctionId): Fields {
    const { random } = this
    const auction = this.scene.state.auctions.inMemory(auctionId)
    const base = { auctionId, subject: random.pick(bidders) }
    if (random.chance(0.2)) return { type: random.chance(0.9) ? 'withdraw_bid' : 'buy_now', ...base }
    const amount = (auction?.price ?? auction?.terms.openingBid ?? 0) + random.below(1_500)
    return { type: 'place_bid', ...base, amount, kind: random.chance(0.8) ? 'max' : 'exact' }
  }

  /** Some acts are undone a few commands later. */
  private drawStaffAct(of: { readonly saleId: SaleId; readonly auctionId: AuctionId }): Fields {
    const { random } = this
    const amount = (this.scene.state.auctions.inMemory(of.auctionId)?.price ?? 100) + random.below(600)
    const undone = (type: string, ...undo: readonly Fields[]): Fields => {
      if (random.chance(0.5)) this.queued.push({ type: 'edit_auction', ...of, ...correction })
      if (random.chance(0.3)) this.queued.push(this.drawBid(of.auctionId))
      if (random.chance(0.8)) this.queued.push({ ...of, ...random.pick(undo) })
      return { type, paddle: 1 + random.below(3), amount }
    }
    const correction = { patch: this.drawLotPatch(), reason: 'A correction' }
    switch (random.below(13)) {
      case 0:
        return undone('cancel_auction', { type: 'create_auction', ...this.drawLot() }, { type: 'reopen_lot' })
      case 1:
        return undone('close_auction', { type: 'reopen_lot' })
      case 2:
        return undone('pause_auction', { type: 'resume_auction' })
      case 3:
      case 4:
        return undone('place_floor_bid', { type: 'retract_bid' })
      case 5:
        return { type: 'extend_auction', byMs: 1 + random.below(5_000) }
      case 6:
        return { type: 'admit_bidder', bidderId: random.pick(bidders), status: 'approved', limit: 4 * amount }
      default:
        return {
          type: random.pick(['open_lot', 'reopen_lot', 'resume_auction', 'retract_bid', 'set_asking_bid']),
          amount,
        }
    }
  }
}
