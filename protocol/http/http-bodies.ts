/**
 * The registry of HTTP request bodies. `operations/` assigns them to routes.
 *
 * A parsed body has only validated fields under their canonical names. Aliases (`basePrice`, `price`,
 * `duration` in minutes) are translated, and nulls that mean "absent" are removed.
 * Source: docs/reference/protocol.md, "HTTP", spec WIRE20+.
 */

import { z } from 'zod'
import { auctionTerms, lotTerms, termsChanges, version } from '../auctions/auction-terms.ts'
import { buyerChanges, interestNotices } from '../auctions/buyers.ts'
import { listMalformedDetails } from '../auctions/lot-details.ts'
import { notificationKind, notificationKinds } from '../auctions/notifications.ts'
import { batchRequest, marketBodies, orderRequests } from '../exchange/exchange.ts'
import * as limits from '../limits.ts'
import { orderMarkRequest, ordersMarkRequest, undoSimulationRequest } from '../office/after-sale.ts'
import { consignorBodies } from '../office/billing/consignors.ts'
import { customerBodies } from '../office/billing/customers.ts'
import { givingBodies } from '../office/billing/giving.ts'
import { invoiceBodies } from '../office/billing/invoices.ts'
import { letterBodies } from '../office/billing/letters.ts'
import { linkBodies } from '../office/billing/links.ts'
import { platformFeeBody, siteEventKinds } from '../office/billing/marketplace.ts'
import { paymentProblemBodies } from '../office/billing/payment-problems.ts'
import { resaleBodies } from '../office/billing/resale.ts'
import { copyBodies } from '../office/copies.ts'
import { doorBodies } from '../office/door.ts'
import { guestBodies } from '../office/guests.ts'
import { identityBodies } from '../office/identity.ts'
import { mailBodies } from '../office/mail.ts'
import { organisationChanges } from '../office/organisation.ts'
import { platformBodies } from '../office/platform-results.ts'
import { setupBodies } from '../office/setup.ts'
import { signInBodies } from '../office/sign-in.ts'
import { textBodies } from '../office/texts.ts'
import { memberBodies } from '../operating/members.ts'
import { reportRun } from '../operating/reports.ts'
import { laterWorkKinds } from '../sales/later-work.ts'
import { liveBodies } from '../sales/live-sales.ts'
import { removableSaleTerms, saleBodies } from '../sales/sale-terms.ts'
import { unlessReconnecting } from '../sales/unless-reconnecting.ts'
import { readJson } from '../socket/json.ts'
import { depositKinds, roles } from '../socket/server-frames.ts'
import { contactFields } from '../values/contact-fields.ts'
import {
  amount,
  auctionId,
  bidKind,
  changesConsignor,
  commitment,
  currency,
  durationMs,
  expectedState,
  firstFault,
  increments,
  integer,
  line,
  lotNumber,
  mayLower,
  namedSubject,
  nonce,
  quantity,
  saleId,
  seenMultiplier,
  seenVersions,
  siteUserId,
  tags,
  voidWrittenBids,
} from '../values/fields.ts'
import { asId, matchOnly } from '../values/named-person.ts'
import { isVisibleText, withoutLayout } from '../values/visible-text.ts'
import { fieldsMax, findIgnoredFields } from './ignored-fields.ts'
import type { ProblemCode } from './problems.ts'

const endpointError = `must be an http or https address of up to ${limits.endpointLengthMax} characters`
const endpointPasswordError =
  'must not contain a user name or password: check the signature of each delivery instead'
const endpoint = z
  .string({ error: endpointError })
  .max(limits.endpointLengthMax, { error: endpointError })
  .regex(/^https?:\/\/[^\s/?#@]+(?:[/?][^\s#]*)?$/i, {
    error: ({ input }) =>
      /^https?:\/\/[^/?#]*@/i.test(String(input)) ? endpointPasswordError : endpointError,
  })
  .refine((url) => isVisibleText(url) && withoutLayout(url) === url, { error: endpointError })

const houseMs = z.number({ error: 'must be a number of milliseconds' }).exactOptional()

/** After a rotation, the previous secret keeps signing for at most 30 days. Default: one day. */
const formerSecretMsMax = 2_592_000_000
const formerSecretMsDefault = 86_400_000

/** The value of a duration setting that has no limit. */
export const forEver = 'forever' as const

const expect = expectedState.exactOptional()

/** The reason for an action, which is recorded in its audit event. */
const reason = line(limits.reasonLengthMax).exactOptional()

export const paddleStatuses = ['waiting', 'approved', 'refused', 'blocked'] as const

const randomCode = z
  .string({ error: 'must be text' })
  .regex(/^[A-Za-z0-9_-]{43}$/, { error: 'must be the 43-character code that the server issued' })

const linkCode = z
  .string({ error: 'must be text' })
  .regex(/^[A-Za-z0-9_-]{43,512}$/, { error: 'must be the whole code that the server issued' })

const saleEntry = z.object({
  conditionsVersion: integer(1, Number.MAX_SAFE_INTEGER, '')
    .exactOptional()
    .describe(
      'Accepts this version of the conditions of sale. Any but the current one is refused with `state_changed`',
    ),
})

export const httpBodies = {
  /** POST /buyers */
  registerBuyer: z.object({
    name: line(limits.nameLengthMax),
    interests: tags(limits.interestsMax).default([]),
    interestNotices,
    endpoint: endpoint.exactOptional().describe('Webhook for notifications'),
    ...contactFields,
    sale: z
      .object({ id: saleId, ...saleEntry.shape }, { error: 'must be {id, conditionsVersion}' })
      .exactOptional()
      .describe('Also requests a paddle in this sale, as `POST /sales/:id/paddle` does'),
  }),
  /** PATCH /buyers/ID */
  changeBuyer: buyerChanges,
  /** POST /marketplace/fee */
  setPlatformFee: z.object(platformFeeBody.shape),
  /** POST /marketplace/sellers */
  saveSeller: z.object({
    subject: namedSubject.describe("The subject of the seller's tokens"),
    name: line(limits.nameLengthMax),
    vouched: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe(
        'Lets the seller add guests, bid for them and enter results. `false` ends that. Default: unchanged',
      ),
  }),
  /** POST /marketplace/webhooks */
  addSiteWebhook: z.object({
    url: endpoint,
    kinds: siteEventKinds.exactOptional(),
    skip: z
      .string({ error: 'must be the id of an event' })
      .max(128, { error: 'must be the id of an event' })
      .exactOptional()
      .describe(
        'The `eventId` of a stuck event of this webhook. It is never delivered, and its sale goes on',
      ),
  }),
  /** POST /buyers/ID/endpoints/ID */
  setEndpoint: z.object({
    url: endpoint,
    kinds: z
      .array(notificationKind, { error: 'must be an array of notification kinds' })
      .max(Object.keys(notificationKinds).length)
      .default([])
      .describe('Notification kinds that the webhook receives; empty means all'),
    paused: z
      .boolean({ error: 'must be true or false' })
      .default(false)
      .describe('Pauses deliveries to the webhook'),
  }),
  rotateEndpoint: z.object({
    formerForMs: integer(0, formerSecretMsMax, 'milliseconds')
      .default(formerSecretMsDefault)
      .describe('How long notifications are also signed with the previous secret'),
  }),
  /** POST /auctions */
  createAuction: z.object(auctionTerms),
  createLot: z
    .object({
      ...auctionTerms,
      ...lotTerms,
      lot: lotNumber,
      durationMs: durationMs
        .exactOptional()
        .describe("If absent, the lot closes at its place in the sale's schedule"),
    })
    .describe('The terms of an auction, plus the lot number'),
  /** PATCH /auctions/:id */
  editAuction: z
    .object({
      ...termsChanges,
      lot: lotNumber.exactOptional().describe('Renumbers a lot of a draft sale'),
      changesConsignor,
      voidWrittenBids,
      version,
      reason,
    })
    .describe('Omitted fields are unchanged, null removes an optional field, and `item` is replaced whole'),
  ...saleBodies,
  ...resaleBodies,
  ...linkBodies,
  ...copyBodies,
  ...givingBodies,
  ...letterBodies,
  ...doorBodies,
  /** POST /sales/:id/paddle */
  enterSale: saleEntry,
  retryOrder: z.object({}),
  markOrder: orderMarkRequest,
  markOrders: ordersMarkRequest,
  undoSimulation: undoSimulationRequest,
  answerOffer: z.object({ accept: z.boolean() }),
  /** POST /report-runs */
  reportRun,
  /** POST /sales/:id/paddles */
  admitBidder: z.object({
    bidderId: namedSubject,
    status: z
      .enum(paddleStatuses, { error: `must be one of ${paddleStatuses.join(', ')}` })
      .exactOptional()
      .describe('Required, unless the request only sets `taxExempt`'),
    taxExempt: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe("A change also corrects the buyer's purchases in this sale. Default: unchanged"),
    reinvoice: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe("If `taxExempt` credits an invoice, issues the buyer's next invoice at once. Default: false"),
    limit: amount
      .nullable()
      .exactOptional()
      .describe("The bidder's own limit. `null` removes it, so that the sale's applies. Default: unchanged"),
    number: integer(1, limits.paddleNumberMax, '')
      .exactOptional()
      .describe('The number printed on the paddle. Default: its current number, or the next free one'),
    reason,
  }),
  /** POST /sales/:id/deposits */
  recordDeposit: z.object({
    bidderId: namedSubject,
    kind: z.enum(depositKinds, { error: `must be one of ${depositKinds.join(', ')}` }),
    amount,
    reference: z
      .string({ error: 'must be text' })
      .regex(/^[\x21-\x7e]{1,64}$/, { error: 'must have 1 to 64 letters, digits or signs, without spaces' }),
    reason,
  }),
  /** POST /blocks */
  blockBidder: z.object({
    bidderId: namedSubject,
    blocked: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe('`false` unblocks the bidder'),
    reason,
    asId,
    dryRun: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe('Only reports what a block would leave'),
  }),
  /** POST /auctions/:id/open, /retract-bid */
  directLot: z.object({ expect, reason }),
  /** POST /auctions/:id/reopen */
  reopenLot: z.object({
    expect,
    reason,
    override: z
      .array(z.enum(laterWorkKinds, { error: `must be one of ${laterWorkKinds.join(', ')}` }))
      .max(laterWorkKinds.length)
      .exactOptional()
      .describe('The later work on the result that is to be undone. A refusal names what is missing here'),
  }),
  /** POST /auctions/:id/asking-bid */
  setAskingBid: z.object({ amount, expect, reason }),
  ...liveBodies,
  /** POST /auctions/:id/announce */
  announce: z.object({
    kind: z.enum(['fair_warning', 'note'], { error: 'must be fair_warning or note' }).default('note'),
    text: line(limits.announcementLengthMax),
  }),
  /** POST /bids */
  placeBid: z.object({
    auctionId,
    amount,
    kind: bidKind.exactOptional(),
    quantity: quantity.exactOptional(),
    mayLower: mayLower.exactOptional(),
    multiplier: seenMultiplier,
    ...seenVersions,
  }),
  /** POST /auctions/:id/buy-now */
  buyNow: z.object({ ...seenVersions, multiplier: seenMultiplier }),
  /** POST /auctions/:id/withdraw-bid */
  withdrawBid: z.object({ amount: amount.exactOptional() }),
  /** POST /auctions/:id/lower-maximum */
  lowerMaximum: z.object({ amount: amount.describe('The new maximum: at least the current price') }),
  /** POST /auctions/:id/commit-bid */
  commitBid: z.object({ commitment, ...seenVersions }),
  /** POST /auctions/:id/reveal-bid */
  revealBid: z.object({ amount, nonce }),
  /** POST /auctions/:id/close, /cancel */
  endAuction: z.object({ unlessReconnecting, expect, reason }),
  /** POST /auctions/:id/pause, /resume */
  manageAuction: z.object({ expect, reason }),
  /** POST /auctions/:id/extend */
  extendAuction: z.object({ byMs: durationMs, expect, reason }),
  configureHouse: z
    .object({
      outageExtensionMinMs: houseMs,
      outageThresholdMs: houseMs,
      recoveryMs: houseMs,
      archiveAfterMs: houseMs,
      historyForMs: z
        .union([z.literal(forEver), z.number()], {
          error: `must be a number of milliseconds or "${forEver}"`,
        })
        .exactOptional(),
      increments: z
        .record(currency, increments.nullable(), {
          error: 'must be {currency: table or null}, with currencies as three capital letters',
        })
        .exactOptional()
        .describe(
          'Default increment tables by currency. Null restores the built-in table; other currencies are unchanged',
        ),
      ...organisationChanges,
      features: z
        .literal([true, 'all'], { error: 'must be true or "all"' })
        .exactOptional()
        .describe('Enables all features that this version supports'),
      reason,
    })
    .describe('Out-of-range values are rejected; omitted fields are unchanged'),
  shiftClock: z
    .object({ to: integer(1, 4_000_000_000_000_000, 'ms'), reason })
    .describe("The time to set the cluster's clock to (epoch ms)"),
  /** POST /tokens */
  issueToken: z.object({
    subject: siteUserId,
    roles: z
      .array(z.enum(roles, { error: `must be one of ${roles.join(', ')}` }), {
        error: 'must be an array of roles',
      })
      .min(1, { error: 'must name at least one role' })
      .max(roles.length, { error: `must name at most ${roles.length} roles` }),
    name: line(limits.nameLengthMax)
      .exactOptional()
      .describe('Registers the subject as a buyer with this name, or changes their name'),
    ttlSeconds: integer(1, limits.tokenTtlSecondsMax, 'seconds').exactOptional(),
    houseId: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe(
        "Allows a token without the role `operator` for an id that starts with `staff:`, or has had an operator's token. Never set it for a site's users",
      ),
    reason,
  }),
  ...signInBodies,
  createSignInCode: z.object({}),
  redeemSignInCode: z.object({ code: linkCode }),
  settleDeadLetter: z.object({
    id: line(256),
    action: z.enum(['retry', 'drop'], { error: 'must be retry or drop' }),
  }),
  startOidc: z.object({}),
  finishOidc: z.object({
    query: line(limits.tokenLengthMax).describe('The query string that the browser returned with'),
    state: randomCode,
    nonce: randomCode,
    verifier: randomCode,
  }),
  ...consignorBodies,
  ...invoiceBodies,
  ...customerBodies,
  ...paymentProblemBodies,
  ...guestBodies,
  ...platformBodies,
  ...identityBodies,
  ...mailBodies,
  ...textBodies,
  ...setupBodies,
  ...memberBodies,
  ...marketBodies,
  /** POST /orders */
  placeOrder: z.object(orderRequests.place_order),
  /** POST /orders/replace */
  replaceOrder: z.object(orderRequests.replace_order),
  /** POST /orders/cancel */
  cancelOrder: z.object(orderRequests.cancel_order),
  /** POST /orders/cancel-all */
  cancelOrders: z.object(orderRequests.cancel_orders),
  /** POST /orders/batch */
  batchOrders: batchRequest,
  /** POST /tokens/renew */
  renewToken: z.object({}),
  revokeTokens: z
    .object({
      subject: namedSubject.exactOptional(),
      outsideSubject: z.string({ error: 'must be text' }).exactOptional(),
      issuedUntil: integer(0, limits.timestampMsMax, 'milliseconds').exactOptional(),
      reason,
      asId,
      matchedBy: namedSubject
        .exactOptional()
        .describe(
          'The address, number or name by which a dry run found `subject`. A token with that text as its id ends too, and the text stays out of the audit log',
        ),
      dryRun: matchOnly,
    })
    .describe(
      'Revokes the tokens of one subject, of one identity-provider subject, or of everyone, that were ' +
        'issued up to `issuedUntil` (epoch ms; default: now). The tokens that a backend issued with them end too. ' +
        "Its users' webhooks stop only without `issuedUntil`, so give no time after a leak",
    ),
} as const

export type HttpBodyName = keyof typeof httpBodies
export type HttpBodyOf<Name extends HttpBodyName> = z.output<(typeof httpBodies)[Name]>

/** A body as a client sends it, in which fields with defaults are optional. */
export type HttpRequestOf<Name extends HttpBodyName> = z.input<(typeof httpBodies)[Name]>

export type HttpBodyRead<Name extends HttpBodyName> =
  | { readonly ok: true; readonly body: HttpBodyOf<Name>; readonly ignoredFields?: readonly string[] }
  | { readonly ok: false; readonly code: ProblemCode; readonly message: string }

/** For each body, maps an alias to its canonical field and to the factor that converts its unit. */
const aliasesOf: {
  readonly [Name in HttpBodyName]?: Readonly<Record<string, readonly [field: string, scale: number]>>
} = {
  createAuction: { basePrice: ['openingBid', 1], duration: ['durationMs', 60_000] },
  createLot: { basePrice: ['openingBid', 1], duration: ['durationMs', 60_000] },
  editAuction: { basePrice: ['openingBid', 1], duration: ['durationMs', 60_000] },
  placeBid: { price: ['amount', 1] },
  // Also accept the names that other bodies use for a duration.
  extendAuction: { durationMs: ['byMs', 1], extensionMs: ['byMs', 1], duration: ['byMs', 60_000] },
}

/**
 * Fields for which null is a real value. Elsewhere null means "absent", as many client libraries write it.
 */
const nullable: readonly string[] = ['item']
/** As in a JSON merge patch, null clears these. */
const keptNulls: { readonly [Name in HttpBodyName]?: readonly string[] } = {
  setPlatformFee: ['fee'],
  admitBidder: ['limit'],
  correctPurchase: ['chargeClass', 'value'],
  relistAuction: ['reserve'],
  changeBuyer: ['email', 'phone', 'postalAddress'],
  editAuction: Object.keys(termsChanges),
  editSale: removableSaleTerms,
}

type Fields = Readonly<Record<string, unknown>>

export function withoutNulls(body: HttpBodyName, fields: Fields): Fields {
  const kept = keptNulls[body] ?? nullable
  return Object.fromEntries(
    Object.entries(fields).filter(([name, value]) => value !== null || kept.includes(name)),
  )
}

/**
 * Multiplies and corrects floating-point error (4.35 minutes gives 260,999.999… ms). A real fraction is kept.
 */
function scaled(value: number, scale: number): number {
  const exact = value * scale
  const whole = Math.round(exact)
  return Math.abs(exact - whole) <= 4 * Number.EPSILON * exact ? whole : exact
}

/** Replaces aliases with canonical fields. Reports a clash if a body has both with different values. */
function withoutAliases(name: HttpBodyName, body: Fields): { fields: Fields; clash?: string } {
  let fields = body
  for (const [alias, [field, scale]] of Object.entries(aliasesOf[name] ?? {})) {
    const given = body[alias]
    if (given === undefined) continue
    const value = typeof given === 'number' ? scaled(given, scale) : given
    if (fields[field] !== undefined && fields[field] !== value)
      return { fields, clash: `${alias} and ${field} conflict; send only one` }
    const { [alias]: _alias, ...others } = fields
    fields = { ...others, [field]: value }
  }
  return { fields }
}

/**
 * Parses and validates a JSON request body, or reports exactly what is wrong with it. An empty body counts as
 * `{}`. Never throws. The caller must already have enforced `bodyBytesMax`.
 */
export function readHttpBody<Name extends HttpBodyName>(name: Name, text: string): HttpBodyRead<Name> {
  const parsed = readJson(text.trim() === '' ? '{}' : text)
  if (!parsed.ok) return { ok: false, code: parsed.code, message: parsed.message }
  const { value } = parsed
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return { ok: false, code: 'not_an_object', message: 'the body must be an object' }
  return checkHttpBody(name, value as Fields)
}

/** A single item may hold any JSON, so its malformed pictures or estimate are reported instead of refused. */
function listUnusableMembers(name: HttpBodyName, fields: Fields): readonly string[] {
  if (name !== 'createAuction' && name !== 'editAuction') return []
  return listMalformedDetails(fields['item']).map((member) => `item.${member}`)
}

/** Like `readHttpBody`, for an object that is already parsed. Its depth must be limited. */
export function checkHttpBody<Name extends HttpBodyName>(name: Name, value: Fields): HttpBodyRead<Name> {
  const { fields, clash } = withoutAliases(name, withoutNulls(name, value))
  if (clash !== undefined) return { ok: false, code: 'field_invalid', message: clash }
  const schema = httpBodies[name] as unknown as z.ZodType<HttpBodyOf<Name>>
  const read = schema.safeParse(fields)
  if (read.success) {
    const unknown = findIgnoredFields(fields, read.data) ?? []
    const ignoredFields = [...unknown, ...listUnusableMembers(name, fields)].slice(0, fieldsMax)
    return { ok: true, body: read.data, ...(ignoredFields.length > 0 && { ignoredFields }) }
  }
  const { field, message } = firstFault(read.error)
  const isAmountAlone = field === 'amount' && typeof fields['amount'] === 'number'
  return { ok: false, code: isAmountAlone ? 'amount_invalid' : 'field_invalid', message }
}
