/**
 * Says why the state machine rejected a command, and what to do about it.
 *
 * A reply carries only a code, and many codes cover several causes. The command, and sometimes a read, tells them apart.
 * The text becomes the `detail` of the problem. It must not reveal anything that the caller could not read.
 */

import type { GroupId } from '../../../protocol/ids.ts'
import { isAmount } from '../../../protocol/money.ts'
import { laterWorkMeanings, pickLaterWork } from '../../../protocol/sales/later-work.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { formatMoney } from '../../../protocol/values/local-formats.ts'
import {
  type Cluster,
  ClusterError,
  type Command,
  featureNumberOf,
  isApplicable,
  limits,
  type Rejected,
  reads,
} from '../../../state-cluster/engine.ts'
import {
  closingGroupFull,
  controlSaleCauses,
  deleteLotCauses,
  editSaleCauses,
  explainSection,
  privateFull,
  publishLotsCauses,
  publishSaleCauses,
} from './draft-causes.ts'
import { editCauses } from './edit-causes.ts'

type CommandOf<Type extends Command['type']> = Extract<Command, { readonly type: Type }>
type Reader = Pick<Cluster, 'read'>
type Cause<C> =
  | string
  | ((command: C, cluster: Reader, reply: Rejected) => string | undefined | Promise<string | undefined>)
type Causes<C> = { readonly [Code in Rejected['code']]?: Cause<C> }

const notSwitchedOn =
  'this needs a feature that is not enabled yet: the operator enables it with `martillo house configure --upgrade`; then retry with a new Idempotency-Key'
/** Terms are validated before they are proposed, so without another cause this is a remembered refusal. */
const refusedEarlier =
  'this request was refused earlier, before a feature that it needs was enabled: retry with a new Idempotency-Key'

const saleStaffOnly = 'only the seller of the sale, its auctioneers and operators may do this'
const saleRowsFull = `all sales together have ${limits.saleRowsMax} lots, paddles and deposits (remove finished sales)`
const paddlesFull = `the sale has ${limits.paddlesPerSaleMax} paddles, or ${saleRowsFull}`
const closesTooLate = 'the auction would close after the latest supported date'
const biddersFull = `the auction has as many bidders as it allows (${limits.biddersMax}; ${limits.unitBiddersMax} for several units, ${limits.rankedBiddersMax} when ranked, ${limits.absenteeBidsMax} before a lot opens), or you have bid at ${limits.offersMax} different prices`
const historyTooLong = "the auction's history is too long to work out again"
const leaderOverLimit = 'the bidder who would lead again would exceed their limit: raise it first'
const tagsFull = `${limits.distinctTagsMax} different tags are in use`

async function whyErased(
  { subject: buyerId }: Pick<CommandOf<'place_bid'>, 'subject'>,
  cluster: Reader,
): Promise<string | undefined> {
  // A failed read only costs the explanation.
  const isErased = await cluster.read(reads.isErased, { groupId: 0 as GroupId, buyerId }).catch(() => false)
  return isErased ? 'you have erased your details: register again before you bid' : undefined
}

async function whyNotAdmitted(
  { auctionId, subject }: Pick<CommandOf<'place_bid'>, 'auctionId' | 'subject'>,
  cluster: Reader,
): Promise<string | undefined> {
  const saleId = lotOfId(auctionId)?.saleId
  const erased = await whyErased({ subject }, cluster)
  if (saleId === undefined || erased !== undefined) return erased
  const paddle = await cluster.read(reads.paddle, { saleId, bidderId: subject })
  if (paddle === undefined)
    return `you have no paddle in this sale: request one with POST /sales/${saleId}/paddle`
  return paddle.status === 'waiting'
    ? 'your paddle is waiting for approval by the seller'
    : 'the seller has not approved your paddle: contact the seller'
}

const ofBids: Causes<Pick<CommandOf<'place_bid'>, 'auctionId' | 'subject'>> = {
  not_admitted: whyNotAdmitted,
  room_only: 'the section of this lot takes no online bids: raise your paddle, or leave a bid with the staff',
  multiplier_mismatch:
    'on a lot with a multiplier, the winner pays the amount once for each unit: read the lot, and repeat the request with its multiplier',
  would_lower: 'you have left a higher bid: to lower it, repeat the bid without mayLower: false',
  limit_exceeded: biddersFull,
  state_changed:
    'the lot or the conditions of sale were edited after the version that the bid names: read them and bid again',
  amount_invalid: 'the total, with charges or for all units, would exceed the largest supported amount',
  async over_limit({ auctionId }, cluster) {
    const saleId = lotOfId(auctionId)?.saleId
    const sale = saleId && (await cluster.read(reads.sale, { saleId }))
    return sale && sale.terms.deposit !== undefined
      ? `bid less, or pay a larger deposit: this sale needs a deposit of at least ${formatMoney(sale.terms.deposit.least, sale.terms.currency, 'en')}, unless the seller sets a limit`
      : 'bid less, or ask the seller for a higher limit'
  },
}

/** The causes that concern a paddle which the staff name. */
const ofPaddle: Causes<Pick<CommandOf<'hammer_lot'>, 'auctionId' | 'paddle'>> = {
  async not_admitted({ auctionId, paddle = 0 }, cluster) {
    if (paddle === 0) return 'paddle is required, because this is not a lot of a live sale'
    const saleId = lotOfId(auctionId)?.saleId
    const found = saleId && (await cluster.read(reads.paddles, { saleId, after: paddle - 1, limit: 1 }))
    return found?.[0]?.paddle === paddle
      ? `paddle ${paddle} is not approved: admit its bidder first`
      : `this sale has no paddle ${paddle}`
  },
  over_limit: ({ paddle }) => `paddle ${paddle} would exceed its limit: raise the limit first`,
  limit_exceeded: biddersFull,
}

const englishOnly = 'this works only for a lot with open, rising bids (format english)'
const belowReserve = 'to sell below the reserve, repeat the request with belowReserve: true'
const writtenBidPlaced = "the written bid has already been placed: remove this person's bids instead"

function whyOrderInvalid({
  force,
  isPostOnly,
  price,
  stopPrice = 0,
  untilMs = 0,
}: CommandOf<'place_order'>): string {
  const isImmediate = force === 'ioc' || force === 'fok'
  if ((force === 'gtd') !== (untilMs !== 0))
    return 'expiresAt and the timeInForce gtd belong together: give both or neither'
  if (isPostOnly === true && (isImmediate || stopPrice !== 0))
    return 'a post-only order cannot be ioc or fok, or have a stop price'
  if (price === 0 && !isImmediate) return 'an order without a price must be ioc or fok'
  return untilMs === 0 ? sessionOutOfRange : 'the expiry time of the order has already passed'
}

const sessionOutOfRange = `sessions are numbered from 0 to ${limits.sessionsPerAccountMax - 1}, and requests from 1`
const ordersFull = `the account has ${limits.ordersPerAccountMax} resting orders or the exchange has ${limits.ordersMax} (cancel some), or the order would match more than ${limits.meetingsPerCommandMax} others (split it)`
const automaticPhases = 'the phases uncrossing and volatility_auction cannot be set by hand'

function whyBookInvalid({ bookId, terms }: CommandOf<'create_book'>): string {
  if (bookId.endsWith(':')) return 'the id of a book is MARKET:NAME'
  if (terms.base === terms.quote) return 'base and quote must be different assets'
  if ((terms.dynamicBandPpm === 0) !== (terms.volatilityMs === 0))
    return 'dynamicBandPpm and volatilityMs belong together: set both or neither'
  return 'tick and lotUnits must be at least 1, and fees and bands at most 500000 ppm'
}

const causes: { readonly [Type in Command['type']]?: Causes<CommandOf<Type>> } = {
  register_buyer: {
    terms_invalid: 'the name, an interest or the endpoint is empty or too long, or an interest is repeated',
    limit_exceeded: `there is no capacity for another buyer or interest (${limits.buyersMax} buyers, ${limits.distinctTagsMax} different tags): contact the operator`,
  },
  change_buyer: {
    terms_invalid: 'the buyer was removed',
    state_changed: 'the address was changed or verified in the meantime: read the record and try again',
  },
  watch_lot: {
    terms_invalid: 'the buyer was removed',
    limit_exceeded: `a watch list holds ${limits.watchedLotsMax} auctions, and all lists together ${limits.watchesMax}: remove one first`,
  },
  set_endpoint: {
    terms_invalid: ({ endpointId }) =>
      /^[\w-]{1,32}$/.test(endpointId)
        ? 'the buyer was removed, or the URL or overlap time of the webhook is out of range'
        : 'the id of a webhook has 1 to 32 letters, digits, hyphens or underscores',
    limit_exceeded: `a buyer can have ${limits.endpointsMax} additional webhooks: remove one first`,
    state_changed: 'another request has changed the secret of this webhook: try again',
  },

  create_auction: {
    not_the_seller: saleStaffOnly,
    auction_exists: ({ auctionId }) => {
      const lot = lotOfId(auctionId)
      return lot === undefined
        ? 'this Idempotency-Key has already created an auction with other terms: use a new key'
        : `the sale already has a lot ${lot.number}: choose another lot number`
    },
    limit_exceeded: ({ auctionId }, _cluster, { field }) => {
      if (field === 'private') return privateFull
      if (field === 'closingGroup') return closingGroupFull
      const general = `there are ${limits.auctionsMax} auctions, or ${tagsFull}`
      return lotOfId(auctionId) === undefined
        ? general
        : `the sale has ${limits.lotsPerSaleMax} lots (${limits.movedLotsMax} with closesEveryMs but no closesAt), or ${saleRowsFull}, or ${general}`
    },
  },
  edit_auction: editCauses,
  extend_auction: {
    terms_invalid: (_command, _cluster, { field }) =>
      field === 'live'
        ? 'a lot of a live sale has no deadline to extend'
        : `byMs must be from 1 to ${limits.extendMsMax}`,
    limit_exceeded: closesTooLate,
    auction_not_open: 'an auction can be extended only after it has opened',
  },
  close_auction: {
    auction_not_open: 'an auction that has not opened can be cancelled, but not closed',
    paddle_needed: "the leading bid has no paddle: give the buyer's with POST /auctions/:id/hammer",
  },
  resume_auction: { limit_exceeded: closesTooLate },
  place_bid: ofBids,
  buy_now: ofBids,
  commit_bid: ofBids,
  lower_maximum: {
    not_admitted: whyNotAdmitted,
    bid_binding(_command, _cluster, { field }) {
      if (field === 'hasLowered') return 'you have already lowered your maximum on this lot'
      if (field === 'softClose') return 'the lot is about to close, so your maximum is final'
      return 'a maximum can be lowered only on an English lot that no auctioneer has called, in a sale that has allowsLowerMaximum'
    },
    no_bid: 'only the leader can lower a maximum',
    bid_too_low: 'the new maximum must be at least the current price',
    bid_too_high: 'the new maximum must be below your present one',
  },
  withdraw_bid: {
    not_admitted: whyNotAdmitted,
    bid_binding:
      'only sealed bids, and absentee bids before the lot opens, can be withdrawn; the unexecuted part of a maximum can be too, if the lot or the conditions of sale were corrected after the bid',
    no_bid: ({ amount }) => (amount === undefined ? undefined : 'you have no bid at this price'),
  },

  create_sale: {
    terms_invalid: (_command, _cluster, reply) =>
      reply.field === 'closesAt'
        ? 'closesAt must be in the future'
        : (explainSection(reply) ?? refusedEarlier),
    sale_exists: 'this Idempotency-Key has already created a sale with other terms: use a new key',
    limit_exceeded: `there are ${limits.salesMax} sales: remove finished ones`,
  },
  edit_sale: editSaleCauses,
  control_sale: controlSaleCauses,
  publish_sale: publishSaleCauses,
  publish_lots: publishLotsCauses,
  delete_lot: deleteLotCauses,
  remove_sale: { not_the_seller: 'only the seller of the sale and operators may remove it' },
  enter_sale: {
    not_admitted: whyErased,
    state_changed:
      'the conditions of sale have changed: read the sale again and accept its conditionsVersion',
    own_auction: 'the seller of a sale cannot have a paddle in it',
    limit_exceeded: paddlesFull,
  },
  admit_bidder: {
    not_the_seller: saleStaffOnly,
    own_auction: 'the seller of a sale cannot have a paddle in it',
    bidder_blocked: 'an operator must unblock the bidder before the paddle can be approved',
    terms_invalid: ({ limit }) =>
      limit === undefined || isAmount(limit) ? refusedEarlier : 'the limit is not a valid amount',
    paddle_taken: ({ number }) =>
      `paddle ${number} belongs to another bidder: choose a free number, or leave it out to get the next one`,
    limit_exceeded: paddlesFull,
  },
  block_bidder: { limit_exceeded: `${limits.blockedBiddersMax} bidders are blocked: unblock some first` },
  record_deposit: {
    state_changed: 'a draft takes no deposits: publish the sale first',
    not_the_seller: saleStaffOnly,
    async terms_invalid({ amount, saleId }, cluster) {
      const sale = await cluster.read(reads.sale, { saleId })
      if (sale?.terms.deposit === undefined)
        return 'this sale takes no deposits: a sale must be created with `deposit` terms to record them'
      return amount === 0
        ? 'the amount of a deposit must be above zero'
        : "the bidder's total deposit would exceed the largest supported amount"
    },
    not_admitted: ({ bidderId }) => `${bidderId} has no paddle in this sale: admit the bidder first`,
    exists_already:
      'this reference was already used for a different deposit or a payment in this sale: use a new reference',
    deposit_short:
      "the amount is more than the bidder's remaining deposit; what an invoice has used is refunded on that invoice",
    over_limit: "the rest of the deposit would not cover the bidder's open lots: wait until they have closed",
    limit_exceeded: `the sale has ${limits.depositsPerSaleMax} deposits, or ${saleRowsFull}`,
  },
  open_lot: {
    state_changed: ({ expected }) =>
      expected === undefined
        ? 'only a scheduled lot can be opened, and this one has already opened or ended'
        : undefined,
  },
  reopen_lot: {
    state_changed: ({ expected }, _cluster, { field }) => {
      const laterWork = pickLaterWork(field?.split(',') ?? [])
      if (laterWork.length > 0) {
        const causes = laterWork.map((kind) => laterWorkMeanings[kind]).join('; ')
        return `${causes}. Correct the purchase instead, or add ${laterWork.join(', ')} to \`override\` to undo that too`
      }
      if (field === 'released')
        return 'the lot has moved to another sale or gone back to its owner: restore it first'
      if (field === 'relisted') return 'the lot was listed again as another auction'
      return expected === undefined ? 'only a lot that has ended can be reopened' : undefined
    },
    bid_binding: 'a sealed-bid lot, or one with a price clock, cannot be reopened',
    sale_moved_on: 'a lot can be reopened until it is archived',
    over_limit: leaderOverLimit,
    limit_exceeded: 'no server is available to conduct the lot',
  },
  retract_bid: { over_limit: leaderOverLimit, limit_exceeded: historyTooLong },
  remove_bids: {
    auction_closed:
      'the auction has ended: reopen the lot first, or cancel the purchase and offer a second chance',
    bid_binding: 'bids that have a rank, or are being revealed, cannot be removed',
    no_bid: 'this person has no bid here: it may have been removed already',
    limit_exceeded: historyTooLong,
  },
  remove_sale_bids: {
    not_the_seller: saleStaffOnly,
    not_admitted: ({ bidderId }) => `${bidderId} has no paddle in this sale`,
    limit_exceeded: 'too many removals are in progress: try again in a moment',
  },
  restart_lot: {
    bid_binding: englishOnly,
    no_bid: 'nobody has bid since the lot opened',
    limit_exceeded: historyTooLong,
  },
  execute_written_bid: {
    ...ofPaddle,
    no_bid: ({ paddle }) => `paddle ${paddle} has no written bid or cover bid on this lot`,
    amount_invalid:
      'an amount needs a leading written bid, and must be above the price and within that bid and the reserve',
    paddle_needed:
      "several lines are booked: say with holdsBid whether the leading telephone bid is this bidder's",
  },
  set_asking_bid: {
    bid_binding: 'a sealed-bid lot, or one with a price clock, has no asking bid to set',
    amount_invalid:
      'the asking bid must be above the current price, and at least the opening bid unless the sale is live',
  },
  place_floor_bid: {
    ...ofPaddle,
    already_leading: ({ paddle }) =>
      paddle === 0 ? 'the room has already bid this much' : `paddle ${paddle} already leads`,
    limit_exceeded: biddersFull,
  },
  hammer_lot: {
    ...ofPaddle,
    bid_binding: englishOnly,
    no_bid: 'nobody has bid: pass the lot instead',
    reserve_not_met: belowReserve,
    paddle_needed: "the leading bid has no paddle: give the buyer's paddle number",
    state_changed: ({ paddle }, _cluster, { field }) =>
      field === 'paddle' ? `paddle ${paddle} does not lead: another paddle has the highest bid` : undefined,
  },
  pass_lot: {
    bid_binding:
      'only an English lot can be passed, and not while a paddle leads that has met the reserve: sell it, or retract the bid',
  },
  enter_written_bid: {
    ...ofPaddle,
    bid_binding: englishOnly,
    state_changed: writtenBidPlaced,
    amount_invalid: ({ amount }) => (amount === undefined ? 'a written bid needs an amount' : undefined),
    would_lower: ({ paddle }) =>
      `paddle ${paddle} has a higher written bid: to replace it, repeat the request with mayLower: true`,
  },
  withdraw_written_bid: {
    bid_binding: englishOnly,
    state_changed: writtenBidPlaced,
    no_bid: ({ paddle }) => `paddle ${paddle} has no written bid on this lot`,
  },
  enter_paper_result: {
    ...ofPaddle,
    bid_binding: englishOnly,
    auction_closed: 'the lot was withdrawn',
    reserve_not_met: belowReserve,
    bid_too_low:
      'the lot already has a bid or a buyer at this price or more: to set that aside, repeat the request with overrides: true',
    state_changed(_command, _cluster, { field }) {
      if (field === 'paid') return 'the present buyer has paid for the lot: cancel that purchase first'
      if (field === 'released')
        return 'the lot has moved to another sale or gone back to its owner: restore it first'
      return field === 'not_ready'
        ? 'earlier purchases are still being read: try again in a moment'
        : 'the lot was sold or listed again'
    },
  },
  announce: { terms_invalid: `the text must have 1 to ${limits.announcementLengthMax} characters` },

  create_market: {
    exists_already: 'a market with this id exists, with a different fee account: choose another id',
    terms_invalid: 'the id of a market cannot contain a colon',
    limit_exceeded: `there can be at most ${limits.marketsMax} markets`,
  },
  create_book: {
    exists_already: 'a book with this id exists, with different terms: choose another id',
    market_not_found: 'the id of a book is MARKET:NAME, and the market must be created first',
    terms_invalid: whyBookInvalid,
    limit_exceeded: `there can be at most ${limits.booksMax} books, and ${limits.assetsPerMarketMax} assets in a market`,
  },
  change_phase: {
    terms_invalid: automaticPhases,
    state_changed: 'the book is still uncrossing, or ending its day orders: try again shortly',
  },
  plan_phases: {
    terms_invalid: ({ plan }) =>
      plan.every(({ atMs }, index) => atMs > (plan[index - 1]?.atMs ?? 0))
        ? automaticPhases
        : 'each time in the plan must be later than the one before it',
    limit_exceeded: `a plan has at most ${limits.plannedPhasesMax} phases`,
  },
  configure_account: { limit_exceeded: `there can be at most ${limits.accountsMax} accounts` },
  move_funds: {
    duplicate_request_differs: 'this transfer id was already used for a different transfer: use a new id',
    terms_invalid: 'the amount of a transfer must be above zero',
    asset_not_found: 'an asset exists once a book of the market trades it: create the book first',
    limit_exceeded: "the market's total of this asset would exceed the largest supported amount",
    funds_insufficient:
      'the withdrawal is more than the available balance, which excludes funds held by resting orders',
  },
  place_order: { terms_invalid: whyOrderInvalid, limit_exceeded: ordersFull },
  replace_order: {
    terms_invalid: sessionOutOfRange,
    limit_exceeded: ordersFull,
    quantity_invalid:
      'the new quantity must be above what is already filled, and its cost within the supported range',
  },
  cancel_order: { terms_invalid: sessionOutOfRange },
}

/** `undefined` if the title of the code says it all. */
export async function causeOf(
  cluster: Reader,
  groupId: GroupId,
  command: Command,
  reply: Rejected,
): Promise<string | undefined> {
  const { code } = reply
  const cause = (causes[command.type] as Causes<Command> | undefined)?.[code]
  try {
    if (code === 'terms_invalid') {
      const { features } = await cluster.read(reads.house, { groupId })
      if (!isApplicable(command, { has: (name) => features.includes(featureNumberOf(name) ?? 0) }))
        return notSwitchedOn
      if (cause === undefined) return refusedEarlier
    }
    return typeof cause === 'function' ? await cause(command, cluster, reply) : cause
  } catch (error) {
    // The rejection stands, even if it cannot be explained.
    if (error instanceof ClusterError) return undefined
    throw error
  }
}
