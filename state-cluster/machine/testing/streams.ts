/**
 * Generates random log entries for property tests.
 *
 * Few names are used, so that commands collide. Some amounts, times and ids are invalid, and heartbeats come
 * with and without outages. A stream depends only on its seed, so the seed reproduces a failure.
 */

import { Random } from '../../../lib/runtime/random.ts'
import { commitmentOf } from '../../../protocol/auctions/commitments.ts'
import type { AuctionId, RequestId, SaleId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import { defaultIncrements } from '../../../protocol/money.ts'
import { entryVersion } from '../apply.ts'
import type { MachineEntry } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { knownFeatures } from '../core/features.ts'
import type { AuctionTerms } from '../engine/auctions/commands.ts'
import type { TermsPatch } from '../engine/auctions/edits/patch.ts'
import { formats } from '../engine/auctions/formats/registry.ts'
import type { SaleTerms } from '../engine/auctions/sales/commands.ts'
import { startMs, terms } from './sale.ts'

export const oddAmounts = [0, -1, 1.5, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 53, 2 ** 53 - 1, -0]
const subjects = ['ann', 'bob', 'eve', 'sam', 'zoe']
/** The reveal period of auctions with committed bids. */
const revealForMs = 20_000
const tagLists = [[], ['art'], ['art', 'clock'], ['oak'], ['b', 'a']]

/** Adapts terms to a sealed-bid auction. Most results are valid. */
function withoutSteps(terms: AuctionTerms): AuctionTerms {
  const { bidsOnLadder, buyNow, softClose, ...rest } = terms
  return terms.durationMs % 9 === 0 ? terms : rest
}

/**
 * Commits to an amount derived from the bidder's name, or reveals it. Sometimes it reveals a different
 * amount.
 */
function hidden(
  base: { readonly subject: SubjectId; readonly requestId: RequestId; readonly auctionId: AuctionId },
  drawn: number,
): Command {
  const { auctionId, subject: bidder } = base
  const amount = bidder.charCodeAt(0) * 20
  const nonce = 'a'.repeat(32)
  return drawn % 24 < 12
    ? { type: 'commit_bid', ...base, commitment: commitmentOf({ auctionId, bidder, amount, nonce }) }
    : { type: 'reveal_bid', ...base, amount: drawn % 5 < 2 ? drawn : amount, nonce }
}

/** Adapts terms to a Dutch auction. Most results are valid. */
function clocked(terms: AuctionTerms): AuctionTerms {
  const { bidsOnLadder, buyNow, reserve, softClose, ...rest } = terms
  const { durationMs } = terms
  const formatTerms = { floor: 200, fallBy: 1_200, fallEveryMs: Math.max(100, durationMs >> 2) }
  return { ...(durationMs % 9 === 0 ? terms : rest), formatTerms }
}

const drawnSaleTerms: SaleTerms = {
  title: 'Clocks',
  currency: 'USD',
  charges: {
    premium: [{ from: 0, basisPoints: 2_500 }],
    taxBasisPoints: 2_000,
    taxOn: 'premium',
    feePerLot: 0,
  },
  needsApproval: false,
  limit: 6_500,
  auctioneers: ['zoe' as SubjectId],
  closesEveryMs: 2_000,
}

/** The formats that a lot may have. */
const lotFormats = formats.filter(({ direction, hasUnits }) => direction === 'rising' && hasUnits !== true)

const idOf = (auction: number): AuctionId =>
  (auction % 3 === 1 ? `sale:${auction}` : `a${auction}`) as AuctionId

export class Stream {
  private readonly random: Random
  private atMs = startMs
  private auctions = 0
  private hasBegun = false
  /** The current commit-and-reveal auction. There is one at a time, until its reveal period is over. */
  private committed: AuctionId | undefined
  private committedUntilMs = 0
  /** A queued command with which the auctioneer undoes the previous one. */
  private regretted: Command | undefined

  constructor(seed: number) {
    this.random = new Random(seed)
  }

  /**
   * Returns the next entry, with 1 to 4 commands and a timestamp that never decreases. The first entry
   * enables all features.
   */
  next(): MachineEntry {
    const quiet = this.chance(40) ? 10_000 : this.chance(10) ? 3_000 : 700
    this.atMs += this.random.below(quiet)
    const commands = Array.from({ length: 1 + this.random.below(4) }, () => this.command())
    if (!this.hasBegun) {
      // As the first leader of a new group does.
      const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
      commands.unshift({ type: 'configure_house', settings, features: knownFeatures })
      this.hasBegun = true
    }
    return { version: entryVersion, atMs: this.atMs, commands }
  }

  private get latestLot(): number {
    return this.auctions - ((this.auctions + 2) % 3)
  }

  /** Returns a random command, sometimes marked as a retry with `ageMs`. */
  private command(): Command {
    const command = this.fresh()
    if (!('requestId' in command) || !this.chance(6)) return command
    return { ...command, ageMs: this.random.pick([1, 5_000, 40_000, 700_000]) }
  }

  private fresh(): Command {
    const { regretted } = this
    this.regretted = undefined
    if (regretted !== undefined) return regretted
    const roll = this.random.below(100)
    const subject = this.random.pick(subjects) as SubjectId
    const requestId = `r${this.random.below(3_000)}` as RequestId
    const auctionId = idOf(Math.max(1, this.auctions - this.random.below(5)))
    const operator = this.chance(2)
    const expected = { seq: this.random.below(6), ...(this.chance(2) ? { closesAtMs: this.atMs } : {}) }
    const managed = { subject, requestId, auctionId, operator, ...(this.chance(5) ? { expected } : {}) }
    const serverId = this.random.pick(['s1', 's1', 's1', 's2']) as ServerId
    const epoch = this.chance(10) ? 2 : 1
    if (this.chance(7)) {
      const lotId = this.chance(9) ? auctionId : idOf(this.latestLot)
      return this.saleCommand({ subject, requestId, auctionId: lotId, operator: !this.chance(4) })
    }
    if (roll < 44) {
      const amount = this.chance(20) ? this.random.pick(oddAmounts) : 1 + this.random.below(6_000)
      const kind = this.chance(4) ? 'exact' : 'max'
      if (amount % 12 > 9)
        return hidden({ subject, requestId, auctionId: this.committed ?? auctionId }, amount)
      const quantity = amount % 12 === 0 ? { quantity: 1 + (amount % 7) } : {}
      return { type: 'place_bid', subject, requestId, auctionId, amount, kind, ...quantity }
    }
    if (roll < 52) {
      const made = this.newAuction()
      const seller = made.auctionId.startsWith('sale:') ? ('sam' as SubjectId) : subject
      return { type: 'create_auction', subject: seller, requestId, serverId, ...made }
    }
    if (roll < 56) return this.edit({ subject, requestId, auctionId })
    if (roll < 75) return { type: 'conduct', serverId, epoch, ...(roll % 4 === 0 && { hasClients: true }) }
    if (roll < 78) return { type: this.chance(2) ? 'buy_now' : 'withdraw_bid', subject, requestId, auctionId }
    if (roll < 81) return { type: 'close_auction', ...managed }
    if (roll < 83) return { type: 'cancel_auction', ...managed }
    if (roll < 86) return { type: 'pause_auction', ...managed }
    if (roll < 90) return { type: 'resume_auction', ...managed }
    if (roll < 91)
      return { type: 'extend_auction', ...managed, byMs: this.chance(5) ? 0.5 : this.random.below(9_000) }
    if (roll < 94) return this.ownerCommand(serverId)
    if (roll < 96) return this.acknowledgement(serverId, epoch)
    if (roll < 97 && this.chance(2)) {
      if (this.chance(2)) return this.endpoint(subject)
      return { type: this.chance(2) ? 'note_bidder' : 'remove_buyer', buyerId: subject }
    }
    if (roll < 99) {
      const endpoint = this.chance(2) ? {} : { endpoint: 'https://buyer.example/hook' }
      const interests = this.random.pick(tagLists) as string[]
      return {
        type: 'register_buyer',
        subject: requestId.endsWith('7') ? (`stranger:${requestId}` as SubjectId) : subject,
        requestId,
        buyerId: subject,
        name: 'B',
        interests,
        serverId,
        ...endpoint,
        ...(this.chance(4) ? { mayUseReserve: true as const } : {}),
      }
    }
    if (this.chance(3)) {
      const whose = this.chance(3) ? {} : { subject }
      return {
        type: 'revoke_tokens',
        ...whose,
        ...(this.chance(3) && { untilMs: this.random.below(9_000_000) }),
        by: { subject, request: requestId },
      }
    }
    const outageExtensionMinMs = 1 + this.random.below(9_000)
    const outageThresholdMs = 500 + this.random.below(3_000)
    const increments = { USD: [{ from: 0, step: outageThresholdMs % 90 }] }
    const settings = {
      outageExtensionMinMs,
      outageThresholdMs,
      recoveryMs: (outageThresholdMs % 5) * 1_000,
      ...(outageThresholdMs % 2 === 0 ? { increments } : {}),
      // These times are below the production minimum, so only a state with lower limits accepts them.
      ...(outageThresholdMs % 4 < 2
        ? {}
        : { archiveAfterMs: 2_000, historyForMs: 2_000 + outageExtensionMinMs }),
    }
    const version = this.chance(6) ? { expected: 'none' } : {}
    const by = outageThresholdMs % 3 === 0 ? {} : { by: { subject, reason: 'calm' } }
    return { type: 'configure_house', settings, features: [], ...version, ...by }
  }

  /** Changes a few terms, or all of them to those of a new auction in any format. */
  private edit(base: {
    readonly subject: SubjectId
    readonly requestId: RequestId
    readonly auctionId: AuctionId
  }): Command {
    const amount = this.random.below(4_000)
    const { lotTerms, ...all } = this.termsFor(base.auctionId).terms
    const none = { reserve: null, buyNow: null, softClose: null, bidsOnLadder: null, formatTerms: null }
    const patch = this.random.pick<TermsPatch>([
      { ...none, ...all },
      { ...none, ...all },
      { title: `Lot ${amount}`, tags: ['oak'] },
      { reserve: amount },
      { reserve: null },
      { openingBid: amount },
      { durationMs: 8 * amount },
      { opensAtMs: this.atMs + amount - 2_000 },
      { lotFee: amount },
    ])
    const more = this.chance(6) ? { version: 1 } : { reason: 'a typo' }
    return { type: 'edit_auction', ...base, operator: !this.chance(6), patch, ...more }
  }

  /**
   * A command for the one sale, whose lots are every third auction. The sale is sometimes removed and created
   * again.
   */
  private saleCommand(managed: {
    readonly subject: SubjectId
    readonly requestId: RequestId
    readonly auctionId: AuctionId
    readonly operator: boolean
  }): Command {
    const { auctionId, operator, requestId, subject } = managed
    const own = { subject, requestId, saleId: 'sale' as SaleId }
    const amount = 1 + this.random.below(6_000)
    const later = `${requestId}-back` as RequestId
    switch (this.random.below(23)) {
      case 0:
      case 1: {
        const seller = (amount % 5 === 0 ? 'bob' : 'sam') as SubjectId
        return {
          type: 'create_sale',
          ...own,
          subject: seller,
          terms: { ...drawnSaleTerms, ...(amount % 4 === 0 && { deposit: { least: 200, multiple: 8 } }) },
        }
      }
      case 2:
      case 3:
      case 4:
        return { type: 'enter_sale', ...own }
      case 5: {
        const status = this.random.pick(['approved', 'approved', 'blocked', 'refused'] as const)
        const bidderId = this.random.pick(subjects) as SubjectId
        return {
          type: 'admit_bidder',
          ...own,
          operator,
          bidderId,
          status,
          ...(amount % 3 === 0 && { limit: amount }),
          ...(amount % 7 < 3 && { number: 1 + (amount % 5) }),
        }
      }
      case 18:
      case 19:
      case 20: {
        const kind = this.random.pick(['received', 'received', 'received', 'refunded', 'forfeited'] as const)
        const bidderId = this.random.pick(subjects) as SubjectId
        const reference = `d${amount % 20}`
        return { type: 'record_deposit', ...own, operator, bidderId, kind, amount: amount % 1_500, reference }
      }
      case 17:
        return {
          type: 'block_bidder',
          subject,
          requestId,
          bidderId: this.random.pick(subjects) as SubjectId,
          isBlocked: amount % 3 === 0,
          isAct: true,
        }
      case 6:
        return this.chance(3) ? { type: 'remove_sale', ...own, operator } : { type: 'enter_sale', ...own }
      case 7:
        return { type: 'open_lot', ...managed }
      case 8:
        return { type: 'set_asking_bid', ...managed, amount }
      case 9:
      case 10:
        if (amount % 2 === 0) this.regretted = { type: 'retract_bid', ...managed, requestId: later }
        return { type: 'place_floor_bid', ...managed, paddle: 1 + this.random.below(5), amount }
      case 11:
      case 12:
      case 13:
        return { type: 'retract_bid', ...managed }
      case 14:
      case 15:
        this.regretted = { type: 'reopen_lot', ...managed, requestId: later }
        return { type: 'close_auction', ...managed }
      case 16:
        return { type: 'reopen_lot', ...managed, auctionId: idOf(Math.max(1, this.latestLot - 3)) }
      default:
        return {
          type: 'announce',
          auctionId,
          operator,
          requestId,
          subject,
          kind: 'note',
          text: 'Lunch at one',
        }
    }
  }

  private endpoint(buyerId: SubjectId): Command {
    const endpointId = this.random.pick(['shop', 'phone', 'no id'])
    if (this.chance(4)) return { type: 'remove_endpoint', buyerId, endpointId }
    return {
      type: 'set_endpoint',
      buyerId,
      endpointId,
      url: 'https://buyer.example/more',
      isPaused: this.chance(3),
      kinds: this.chance(2) ? [] : ['OUTBID'],
      secret: 1 + this.random.below(3),
      formerForMs: 60_000,
    }
  }

  private ownerCommand(serverId: ServerId): Command {
    const monitorId = this.chance(4) ? 'm2' : 'm1'
    const epoch = 1 + this.random.below(6)
    switch (this.random.below(7)) {
      case 0:
      case 1:
        return { type: 'enlist_server', serverId, ...(serverId.endsWith('2') && { webhooksOnly: true }) }
      case 2:
        return { type: 'release_server', serverId, epoch }
      case 3:
        return { type: 'acquire_monitor_lease', monitorId, ttlMs: 50 + this.random.below(60_000) }
      case 4:
      case 5:
        return { type: 'reassign', monitorId, token: 1 + this.random.below(3), serverId, epoch }
      default:
        return this.acknowledgement(serverId, epoch)
    }
  }

  private acknowledgement(serverId: ServerId, epoch: number): Command {
    const positions = Array.from({ length: 8 }, (_, at) => at * 30 + this.random.below(30))
    return { type: 'acknowledge_positions', serverId, epoch, positions }
  }

  private newAuction(): { auctionId: AuctionId; terms: AuctionTerms } {
    const auctionId = idOf(this.chance(8) ? this.random.below(this.auctions + 1) : ++this.auctions)
    return this.termsFor(auctionId)
  }

  private termsFor(auctionId: AuctionId): { auctionId: AuctionId; terms: AuctionTerms } {
    const drawn = this.chance(30) ? this.random.pick(oddAmounts) : this.random.below(300)
    const durationMs = 500 + this.random.below(30_000)
    const format = this.random.pick(
      auctionId.startsWith('sale:') && durationMs % 9 > 0 ? lotFormats : formats,
    )
    const isFalling = format.direction === 'falling'
    const isClocked = format.schedule !== undefined
    const openingBid = isFalling || isClocked ? drawn + 3_000 : drawn
    const drawnTerms: AuctionTerms = {
      ...terms,
      format: format.name,
      openingBid,
      durationMs,
      tags: this.random.pick(tagLists) as string[],
      ...(this.chance(2)
        ? { increments: defaultIncrements('USD'), usesHouseIncrements: true as const }
        : {
            increments: [
              { from: 0, step: 1 + this.random.below(90) },
              { from: 500, step: 7, ...(durationMs % 3 === 0 && { stepBasisPoints: 700 }) },
            ],
          }),
      ...(durationMs % 2 === 0 && { bidsOnLadder: true as const }),
      ...(this.chance(3) ? { opensAtMs: this.atMs + this.random.below(4_000) } : {}),
      ...(this.chance(2) ? { reserve: this.random.below(3_000) } : {}),
      ...(this.chance(isFalling ? 30 : 3) ? { buyNow: this.random.below(6_000) } : {}),
      ...(this.chance(2)
        ? {
            softClose: {
              windowMs: 1 + this.random.below(3_000),
              extensionMs: 1 + this.random.below(3_000),
              ...(this.chance(4) ? { anyBid: true as const } : {}),
            },
          }
        : {}),
      ...(this.chance(4) ? { item: '{"a":1}' } : {}),
    }
    if (auctionId.startsWith('sale:') && durationMs % 4 === 0)
      Object.assign(drawnTerms, {
        lotTerms: { related: ['ann', 'bob'], ...(durationMs % 8 === 0 && { fee: durationMs }) },
      })
    if (isClocked) return { auctionId, terms: clocked(drawnTerms) }
    if (format.hasUnits === true) {
      const formatTerms = { quantity: 1 + (durationMs % 9), whenShort: 'sell' }
      return { auctionId, terms: { ...withoutSteps(drawnTerms), formatTerms } }
    }
    if (isFalling && durationMs % 3 === 0)
      return { auctionId, terms: { ...withoutSteps(drawnTerms), formatTerms: { visibility: 'rank' } } }
    if (!format.isSealed) return { auctionId, terms: drawnTerms }
    const sealedTerms = withoutSteps(drawnTerms)
    if (this.atMs < this.committedUntilMs || auctionId.startsWith('sale:'))
      return { auctionId, terms: sealedTerms }
    this.committed = auctionId
    // Keep the bidding short, so that most of the time is spent revealing.
    const shortMs = 500 + (durationMs % 9_000)
    this.committedUntilMs = this.atMs + shortMs + revealForMs
    const formatTerms = { revealForMs, deposit: 700 }
    return { auctionId, terms: { ...sealedTerms, durationMs: shortMs, formatTerms } }
  }

  /** Returns true with a probability of 1 in `times`. */
  private chance(times: number): boolean {
    return this.random.below(times) === 0
  }
}
