/**
 * What the house answers over HTTP, as schemas: auctions, bids, buyers, tokens, settings, streams.
 *
 * Which request gets which is in `operations/`; sales and the exchange have files of their own. Invariant: an answer has the
 * fields of its schema and no other: the tests of the server hold every answer to it (`testing/answer-check.ts`).
 * Source: docs/reference/protocol.md, "HTTP"; docs/reference/spec.md HTTP30.
 */
import { z } from 'zod'
import { auctionView, reserveStatus } from './auction-view.ts'
import { amount, bidKind, count, increments, instantMs, list, requestId, subjectId } from './fields.ts'
import { forEver } from './http-bodies.ts'
import { notificationKind } from './notifications.ts'
import { roles, serverFrames, streamEvent } from './server-frames.ts'

/** `next` of a page: give it as `after` to get the next one; absent at the end. */
export const nextPage = z
  .string()
  .exactOptional()
  .describe('Give it as `after` to get the next page; absent at the end')

/** GET /up, /livez, /readyz */
export const health = z.strictObject({ status: z.enum(['up', 'ready']) })

/** 201 of POST /buyers: the token carries the role of a bidder. */
export const buyerRegistered = z.strictObject({
  id: subjectId,
  name: z.string(),
  interests: list(z.string()),
  endpoint: z.string().exactOptional(),
  token: z.string().describe('Carries the role of a bidder'),
  webhookSecret: z
    .string()
    .exactOptional()
    .describe('Where an endpoint was given: what its notifications are signed with (Standard Webhooks)'),
})
export type BuyerRegisteredBody = z.infer<typeof buyerRegistered>

/** A further webhook of a buyer. */
export const endpointBody = z.strictObject({
  id: z.string(),
  url: z.string(),
  kinds: list(notificationKind).describe('Those that it gets; none: all'),
  paused: z.boolean(),
  formerSecretUntil: instantMs.exactOptional().describe('Until then the secret before signs too'),
  secret: z
    .string()
    .exactOptional()
    .describe('What signs its notifications; only in the answer that made it'),
})
export type EndpointBody = z.infer<typeof endpointBody>

export const endpointsBody = z.strictObject({ endpoints: list(endpointBody) })
export type EndpointsBody = z.infer<typeof endpointsBody>

/** 200 of POST /tokens/revoke. */
export const tokensRevoked = z.strictObject({
  subject: subjectId.exactOptional().describe('Absent: of everybody'),
  revoked: z.literal(true),
})
export type TokensRevokedBody = z.infer<typeof tokensRevoked>

/** 201 of POST /tokens and POST /tokens/renew. */
export const tokenIssued = z.strictObject({
  token: z.string(),
  subject: subjectId,
  roles: list(z.enum(roles)),
  expiresAt: instantMs,
})
export type TokenIssuedBody = z.infer<typeof tokenIssued>

const houseSettings = z.strictObject({
  outageExtensionMinMs: count.describe('What an auction that an outage hit is extended by, at least'),
  outageThresholdMs: count.describe('A silence of a server longer than this is an outage'),
  archiveAfterMs: count.describe('An auction that ended longer ago is archived'),
  historyForMs: z
    .union([count, z.literal(forEver)])
    .describe('The history of an auction that ended longer ago is removed'),
  increments: z
    .record(z.string(), increments)
    .exactOptional()
    .describe('Tables by currency, for auctions that bring none; absent where there is none'),
})
export type HouseSettings = z.infer<typeof houseSettings>

/** What one group of the house has. */
const houseGroup = z.strictObject({ group: count, settings: houseSettings, features: list(z.string()) })
export type HouseGroup = z.infer<typeof houseGroup>

/** 200 of GET and POST /house. */
export const houseBody = z.strictObject({
  settings: houseSettings.describe('Those of the first group'),
  features: list(z.string()).describe('On in every group'),
  featuresOff: list(z.string()).describe('Known to this version, and off in some group'),
  groups: list(houseGroup)
    .exactOptional()
    .describe('Only where groups differ: all of them. The same POST /house again brings them together'),
})
export type HouseBody = z.infer<typeof houseBody>

/** 200 of GET /auctions, and of GET /bids, where each has `you`. */
export const auctionsBody = z.strictObject({ auctions: list(auctionView), next: nextPage })
export type AuctionsBody = z.infer<typeof auctionsBody>

/** One accepted bid of the public history. */
const bidEntry = z.strictObject({
  seq: count,
  epoch: count,
  serverTime: instantMs,
  bidder: z.string().describe('Alias of who bid'),
  price: amount,
  askingBid: amount,
  bidCount: count,
  highBidder: z.string().describe('Alias of who led after it'),
  reserve: reserveStatus,
  you: z
    .strictObject({ amount, kind: bidKind, requestId })
    .exactOptional()
    .describe('Only in answers to the bidder who made it'),
})
export type BidEntry = z.infer<typeof bidEntry>

/** 200 of GET /auctions/:id/bids, in order of `seq`. */
export const bidsBody = z.strictObject({
  bids: list(bidEntry),
  next: count.exactOptional().describe('Give it as `after` to get the next page; absent at the end'),
})
export type BidsBody = z.infer<typeof bidsBody>

/** 201 of POST /bids and its like: a bid reply without `replyTo`. */
export const bidPlaced = serverFrames.bid_accepted.omit({ replyTo: true })
export type BidPlacedBody = z.infer<typeof bidPlaced>

/** 200 of GET /streams/… */
export const streamBody = z.strictObject({
  events: list(z.strictObject({ cursor: z.string(), event: streamEvent })),
  next: z.string().describe('Give it as `after` for what comes next; always there, as a stream has no end'),
  isEnd: z.boolean().describe('Whether there was nothing more at this moment'),
  removedUntil: instantMs
    .exactOptional()
    .describe('What was after the given cursor, up to this moment, is removed by age'),
})
export type StreamBody = z.infer<typeof streamBody>
