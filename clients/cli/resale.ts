/**
 * Commands that change who buys a lot after it has ended: `martillo lot correct | void | hold | second-chance |
 * offer | relist`, `martillo offer list | accept | decline | withdraw`, and `martillo sale merge-paddles | exempt`.
 */
import type { Command } from 'commander'
import { computeLotTotal, multiplierMax } from '../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { paddleNumberMax } from '../../protocol/limits.ts'
import type {
  NoSecondChance,
  PurchaseChangeBody,
  PurchaseOffer,
} from '../../protocol/office/billing/resale.ts'
import { apiOf, type Output } from '../core/api/index.ts'
import type { HouseHttp } from '../core/index.ts'
import { formatAmount, formatBid } from './amounts.ts'
import { usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { print } from './sale-shared.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { bidderText, clip, facts, momentText, plain } from './text.ts'
import { readAmount, readAuctionId, readDuration, readInteger, readSaleId } from './values.ts'

interface Options extends TargetOptions {
  readonly reason?: string
  readonly purchase?: string
  readonly bidder?: string
  readonly paddle?: string
  readonly price?: string
  readonly charges?: string
  readonly value?: string
  readonly quantity?: string
  readonly expires?: string
  readonly send?: true
  readonly accepted?: true
  readonly unpaid?: true
  readonly lift?: true
  readonly lot?: string
  readonly opening?: string
  readonly reserve?: string
  readonly duration?: string
  readonly remove?: true
  readonly laterSales?: true
  readonly name?: string
}

interface Session {
  readonly target: Target
  readonly http: HouseHttp
  readonly io: Io
  readonly options: Options
}

type Action = (session: Session, ...args: string[]) => Promise<void>

const reasonOption = ['--reason <text>', 'reason, recorded in the audit log'] as const
const purchaseOption = ['--purchase <id>', 'which purchase, if the auction has several buyers'] as const
const expiresOption = ['--expires <duration>', 'how long the offer stays open; default: 48h'] as const

function define(
  command: Command,
  io: Io,
  example: string,
  action: Action,
  role: 'staff' | 'bidder' = 'staff',
): void {
  withTargetOptions(command)
    .addHelpText('after', `\nExample:\n  $ martillo ${example}`)
    .action(async () => {
      const options = command.opts<Options>()
      const target = new Target(options, io)
      const token =
        role === 'staff'
          ? await target.requireManagingToken()
          : (target.givenToken ?? (await target.bidder(options.name)).token)
      await action({ target, http: target.http(token), io, options }, ...command.args)
    })
}

export function registerResaleVerbs(program: Command, sale: Command, lot: Command, io: Io): void {
  const correct = lot
    .command('correct <id>')
    .description('change the buyer or the price of a sold lot or auction, at any later time')
    .option('--paddle <number>', 'the right paddle')
    .option('--bidder <id>', 'the right buyer, instead of --paddle')
    .option('--price <amount>', 'the right hammer price, for all units together')
    .option('--quantity <units>', 'the right number of units, for a lot with a multiplier')
    .option('--value <amount>', 'the right fair market value, without other changes')
    .option(
      '--charges <premium:tax:fee>',
      'the charges of a purchase from an earlier release, if they are unknown',
    )
    .option(...purchaseOption)
    .requiredOption(...reasonOption)
  define(correct, io, 'lot correct SALE:12 --paddle 17 --reason "Misread paddle"', correctLot)

  const cancel = lot
    .command('void <id>')
    .description('cancel the purchase of a lot or auction; an issued invoice gets a credit note')
    .option(...purchaseOption)
    .requiredOption(...reasonOption)
  define(cancel, io, 'lot void SALE:12 --reason "Not paid"', voidLot)

  const hold = lot
    .command('hold <id>')
    .description('keep a sold lot from being packed or sent; the purchase and its payments stay')
    .option('--reason <text>', 'why the lot must wait; only staff see it')
    .option('--lift', 'lift the hold')
    .option(...purchaseOption)
  define(hold, io, 'lot hold SALE:12 --reason "Chipped, calling the buyer"', holdLot)

  const secondChance = lot
    .command('second-chance <id>')
    .description('show who would have won without the buyer, and at what price')
    .option('--send', 'send that offer; the purchase is voided if it is accepted')
    .option(...expiresOption)
    .option(...purchaseOption)
  define(secondChance, io, 'lot second-chance SALE:12 --send', showSecondChance)

  const offerLot = lot
    .command('offer <id> <amount>')
    .description('offer an unsold lot or auction to one bidder; the amount is for all its units')
    .option('--paddle <number>', 'who gets the offer')
    .option('--bidder <id>', 'who gets the offer, instead of --paddle')
    .option('--quantity <units>', 'the number of units, for which the amount is the total')
    .option('--accepted', 'record a sale that was agreed in person')
    .option(...expiresOption)
    .option(...reasonOption)
  define(offerLot, io, 'lot offer SALE:12 400 --paddle 17', makeOffer)

  const relist = lot
    .command('relist <id>')
    .description('put an unsold lot or auction up for bids again')
    .option('--unpaid', 'void the purchase of a buyer who has not paid')
    .option('--lot <number>', 'the new lot number; default: the old one with the next free letter')
    .option('--opening <amount>', 'the new opening bid')
    .option('--reserve <amount>', 'the new reserve, or "none"')
    .option('--duration <duration>', 'how long bidding lasts')
    .option(...purchaseOption)
    .option(...reasonOption)
  define(relist, io, 'lot relist SALE:12 --unpaid --duration 24h', relistLot)

  const merge = sale
    .command('merge-paddles <id> <from> <into>')
    .description('move the purchases of a person who registered twice to one paddle')
    .requiredOption(...reasonOption)
  define(merge, io, 'sale merge-paddles SALE 31 17 --reason "Registered twice"', mergePaddles)

  const exempt = sale
    .command('exempt <id> <bidder>')
    .description('exempt a buyer from tax in a sale, including the lots already bought')
    .option('--remove', 'charge tax again')
    .option('--later-sales', 'change later sales instead of this one')
  define(exempt, io, 'sale exempt SALE BIDDER', setExempt)

  registerOfferCommands(program, io)
}

function registerOfferCommands(program: Command, io: Io): void {
  const offer = program.command('offer').description('list and answer offers of lots after the sale')
  const list = offer.command('list <id>').description('list the offers of a sale or an auction')
  define(list, io, 'offer list SALE', listOffers)
  const withdraw = offer.command('withdraw <offer>').description('withdraw an open offer')
  define(withdraw, io, 'offer withdraw OFFER', async ({ http, target }, id = '') =>
    print(target, io, await apiOf(http).withdrawOffer({ id }), formatOffer),
  )
  for (const answer of ['accept', 'decline']) {
    const command = offer.command(`${answer} <offer>`).description(`${answer} an offer that was made to you`)
    const action: Action = async ({ http, target }, id = '') =>
      print(
        target,
        io,
        await apiOf(http).answerPurchaseOffer({ id, body: { accept: answer === 'accept' } }),
        formatOffer,
      )
    define(command, io, `offer ${answer} OFFER`, action, 'bidder')
  }
}

const readPaddle = (text: string): number => readInteger('the paddle', text, 1, paddleNumberMax)

function pickBuyer({ bidder, paddle }: Options): { bidderId?: SubjectId; paddle?: number } {
  return {
    ...(bidder !== undefined && { bidderId: bidder as SubjectId }),
    ...(paddle !== undefined && { paddle: readPaddle(paddle) }),
  }
}

const pickExpiry = ({ expires }: Options): { expiresInMs?: number } =>
  expires === undefined ? {} : { expiresInMs: readDuration(expires) }

const pickReason = ({ reason }: Options): { reason?: string } => (reason === undefined ? {} : { reason })

type Purchases = Output<'listAuctionPurchases'>
type Bought = Purchases['purchases'][number]

/** The purchase that a command is about. With `mayBeVoid`, the latest voided one counts if none is live. */
async function findPurchase({ http, options }: Session, id: string, mayBeVoid = false): Promise<Bought> {
  const purchases: Bought[] = []
  for (let page: { readonly after?: string } | undefined = {}; page !== undefined;) {
    const read: Purchases = await apiOf(http).listAuctionPurchases({
      id: readAuctionId(id),
      query: { ...page, include: 'void' },
    })
    purchases.push(...read.purchases)
    page = read.next === undefined ? undefined : { after: read.next }
  }
  const found = purchases.filter((one) =>
    options.purchase === undefined ? one.status === 'live' : one.id === options.purchase,
  )
  if (found.length > 1)
    throw usageFailure(
      `${id} has several buyers: add --purchase with one of ${found.map((one) => one.id).join(', ')}`,
    )
  const purchase = found[0] ?? (mayBeVoid && options.purchase === undefined ? purchases.at(-1) : undefined)
  if (purchase === undefined)
    throw usageFailure(options.purchase === undefined ? `${id} has no buyer` : `${id} has no such purchase`)
  return purchase
}

function readCharges(text: string, currency: string): { premium: number; tax: number; fee: number } {
  const [premium, tax, fee, ...rest] = text.split(':').map((part) => readAmount(part, currency))
  if (premium === undefined || tax === undefined || fee === undefined || rest.length > 0)
    throw usageFailure(`invalid charges: ${text} (write premium, tax and fee as 25:5:0)`)
  return { premium, tax, fee }
}

async function correctLot(session: Session, id = ''): Promise<void> {
  const { http, io, options, target } = session
  const { charges, price, reason = '' } = options
  const { currency, id: purchaseId, quantity } = await findPurchase(session, id)
  const change = await apiOf(http).correctPurchase({
    id: purchaseId,
    body: {
      reason,
      ...pickBuyer(options),
      ...(price !== undefined && { price: readAmount(price, currency) }),
      ...(options.quantity !== undefined && {
        quantity: readInteger('--quantity', options.quantity, 1, multiplierMax),
      }),
      ...(charges !== undefined && { charges: readCharges(charges, currency) }),
      ...(options.value !== undefined && { value: readAmount(options.value, currency) }),
    },
  })
  print(target, io, change, formatChange)
  if (price !== undefined)
    await warnBelowReserve(session, id, {
      price: readAmount(price, currency),
      quantity: Number(options.quantity ?? quantity),
    })
}

/** The sale has been recorded by now, so a reserve that cannot be read is no failure. */
async function warnBelowReserve(
  { http, io }: Session,
  id: string,
  { price, quantity }: Pick<Deal, 'price' | 'quantity'>,
): Promise<void> {
  const terms = await apiOf(http)
    .showTerms({ id })
    .catch(() => undefined)
  if (terms?.reserve === undefined || terms.format === 'reverse') return

  const lot = { currency: terms.currency, multiplier: quantity }
  if (price < computeLotTotal(lot, terms.reserve))
    note(
      io,
      `warning: ${formatAmount(price, lot.currency)} in all is below the reserve of ${formatBid(terms.reserve, lot)}`,
    )
}

async function voidLot(session: Session, id = ''): Promise<void> {
  const { http, io, options, target } = session
  const purchase = await findPurchase(session, id)
  print(
    target,
    io,
    await apiOf(http).voidPurchase({ id: purchase.id, body: { reason: options.reason ?? '' } }),
    formatChange,
  )
}

async function holdLot(session: Session, id = ''): Promise<void> {
  const { http, io, options, target } = session
  const held = !options.lift
  if (held && options.reason === undefined)
    throw usageFailure('say why with --reason, or lift the hold with --lift')

  const purchase = await findPurchase(session, id)
  const result = await apiOf(http).holdPurchase({ id: purchase.id, body: { held, ...pickReason(options) } })
  print(target, io, result, () => `${plain(id)} ${held ? 'is on hold' : 'has no hold by staff'}`)
}

const whyNobody: Readonly<Record<NoSecondChance, string>> = {
  no_other_bids: 'no other bidder is on record',
  nobody_eligible: 'the other bidders are blocked, over their limit, or have had their chance',
  reserve_not_met: 'the other bids do not meet the reserve',
  sold_again: 'the lot has been sold or listed again',
  bids_removed: 'the bids were removed by the retention policy',
}

async function showSecondChance(session: Session, id = ''): Promise<void> {
  const { http, io, options, target } = session
  const { id: replaces } = await findPurchase(session, id, true)
  const found = await apiOf(http).showSecondChance({ id: replaces })
  if ('none' in found) {
    const text = `no second chance: ${whyNobody[found.none]}`
    if (options.send) throw usageFailure(text)
    return print(target, io, found, () => text)
  }
  if (!options.send) return print(target, io, found, (body) => facts(listDeal(body)))
  const { auctionId, bidderId, price, quantity } = found
  const offer = { bidderId, price, quantity, replaces, ...pickExpiry(options) }
  print(target, io, await apiOf(http).makeOffer({ id: auctionId, body: offer }), formatOffer)
}

async function makeOffer(session: Session, id = '', amount = ''): Promise<void> {
  const { http, io, options, target } = session
  const { accepted, quantity } = options
  const { currency } = await http.auction(readAuctionId(id))
  const offer = await apiOf(http).makeOffer({
    id,
    body: {
      price: readAmount(amount, currency),
      ...pickBuyer(options),
      ...pickExpiry(options),
      ...pickReason(options),
      ...(quantity !== undefined && {
        quantity: readInteger('--quantity', quantity, 1, Number.MAX_SAFE_INTEGER),
      }),
      ...(accepted && { accepted }),
    },
  })
  print(target, io, offer, formatOffer)
  await warnBelowReserve(session, id, offer)
}

async function relistLot(session: Session, id = ''): Promise<void> {
  const { http, io, options, target } = session
  const { duration, lot, opening, reserve, unpaid } = options
  const { currency } = await http.auction(readAuctionId(id))
  const relisted = await apiOf(http).relistAuction({
    id,
    body: {
      ...(unpaid && { replaces: (await findPurchase(session, id, true)).id }),
      ...(lot !== undefined && { lot }),
      ...(opening !== undefined && { openingBid: readAmount(opening, currency) }),
      ...(reserve !== undefined && { reserve: reserve === 'none' ? null : readAmount(reserve, currency) }),
      ...(duration !== undefined && { durationMs: readDuration(duration) }),
      ...pickReason(options),
    },
  })
  print(target, io, relisted, ({ auctionId }) => `listed again as ${auctionId}`)
}

async function mergePaddles(
  { http, io, options, target }: Session,
  id = '',
  from = '',
  into = '',
): Promise<void> {
  const merge = { from: readPaddle(from), into: readPaddle(into), reason: options.reason ?? '' }
  const change = await apiOf(http).mergePaddles({ id: readSaleId(id), body: merge })
  print(
    target,
    io,
    change,
    ({ created }) => `paddle ${from} is closed; purchases moved to paddle ${into}: ${created.length}`,
  )
}

async function setExempt({ http, io, options, target }: Session, id = '', bidder = ''): Promise<void> {
  const saleId = readSaleId(id)
  const taxExempt = !options.remove
  const result = options.laterSales
    ? await apiOf(http).setStandingExemption({ id: saleId, body: { bidderId: bidder, taxExempt } })
    : await apiOf(http).admitBidder({ id: saleId, body: { bidderId: bidder, taxExempt } })
  print(
    target,
    io,
    result,
    () =>
      `${plain(bidder)} ${options.remove ? 'pays tax' : 'is exempt from tax'} in ${options.laterSales ? 'later sales' : 'this sale'}`,
  )
}

async function listOffers({ http, io, target }: Session, id = ''): Promise<void> {
  const { offers } = await apiOf(http).listAuctionOffers({ id: readAuctionId(id) })
  if (target.isJson) for (const one of offers) printJson(io, one)
  else if (offers.length === 0) printLine(io, 'no offers yet')
  else {
    const columns = ['OFFER', 'LOT', 'BIDDER', 'PRICE', 'STATUS', 'EXPIRES'].map((title) => ({
      title,
      isRight: title === 'PRICE',
    }))
    const rows = offers.map((one) => [
      ...[one.id, one.lot ?? clip(plain(one.title), 30), bidderText(one)],
      ...[formatAmount(one.price, one.currency), one.status, momentText(one.expiresAt)],
    ])
    printLine(io, table(columns, rows))
  }
}

const formatChange = ({ created, voided }: PurchaseChangeBody): string =>
  facts([
    ...voided.map((id) => ['voided', id] as const),
    ...created.map((id) => ['new purchase', id] as const),
  ])

type Deal = Pick<PurchaseOffer, 'bidderId' | 'currency' | 'name' | 'paddle' | 'price' | 'quantity' | 'total'>

function listDeal(deal: Deal): (readonly [string, string])[] {
  const { currency, paddle, price, quantity, total } = deal
  return [
    ['bidder', bidderText(deal)],
    ...(paddle === undefined ? [] : [['paddle', String(paddle)] as const]),
    ...(quantity === 1 ? [] : [['units', String(quantity)] as const]),
    ['price', formatAmount(price, currency)],
    ['with charges', formatAmount(total, currency)],
  ]
}

const formatOffer = (offer: PurchaseOffer): string =>
  facts([
    ['offer', offer.id],
    ['for', plain(offer.title)],
    ...listDeal(offer),
    ['status', offer.status === 'open' ? `open until ${momentText(offer.expiresAt)}` : offer.status],
  ])
