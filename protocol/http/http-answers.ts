/**
 * Response schemas for auctions, bids, buyers, tokens, settings and streams. `operations/` assigns them to
 * routes.
 *
 * A response has only the fields of its schema, which the server's tests check
 * (`server/testing/answer-check.ts`).
 * Source: docs/reference/protocol.md, "HTTP"; docs/internals/spec.md HTTP30.
 */
import { z } from 'zod'
import { auctionView } from '../auctions/auction-view.ts'
import { bidEntry } from '../auctions/bid-entry.ts'
import { contactDetails } from '../auctions/buyers.ts'
import { notificationKind } from '../auctions/notifications.ts'
import { organisationSettings } from '../office/organisation.ts'
import { roles, serverFrames, streamEvent } from '../socket/server-frames.ts'
import { count, increments, instantMs, list, siteUserId, subjectId } from '../values/fields.ts'
import { matchedPerson } from '../values/named-person.ts'
import { forEver } from './http-bodies.ts'
import { webhooksToCheck } from './webhooks-to-check.ts'

/** `next` of a page: give it as `after` to get the next one; absent at the end. */
export const nextPage = z
  .string()
  .exactOptional()
  .describe('Pass as `after` to get the next page; absent on the last page')

/** GET /up, /livez, /readyz */
export const health = z.strictObject({ status: z.enum(['up', 'ready']) })

/** 201 of POST /buyers: the token carries the role of a bidder. */
export const buyerRegistered = z.strictObject({
  id: subjectId,
  name: z.string(),
  interests: list(z.string()),
  endpoint: z.string().exactOptional(),
  ...contactDetails,
  token: z.string().describe('Has the bidder role'),
  paddle: count
    .exactOptional()
    .describe(
      "The paddle's number in the requested `sale`. If it is absent, `POST /sales/:id/paddle` gives the reason",
    ),
  webhookSecret: z
    .string()
    .exactOptional()
    .describe('If an endpoint was given: the secret that signs its notifications (Standard Webhooks)'),
})
export type BuyerRegisteredBody = z.infer<typeof buyerRegistered>

/** An additional webhook of a buyer. */
export const endpointBody = z.strictObject({
  id: z.string(),
  url: z.string(),
  kinds: list(notificationKind).describe('Notification kinds that the webhook receives; empty means all'),
  paused: z.boolean(),
  formerSecretUntil: instantMs
    .exactOptional()
    .describe('Until this time, notifications are also signed with the previous secret'),
  secret: z
    .string()
    .exactOptional()
    .describe('The signing secret. Returned only in the response that creates it'),
})
export type EndpointBody = z.infer<typeof endpointBody>

export const endpointsBody = z.strictObject({ endpoints: list(endpointBody) })
export type EndpointsBody = z.infer<typeof endpointsBody>

/** 200 of POST /tokens/revoke. */
export const tokensRevoked = z.strictObject({
  subject: subjectId.exactOptional().describe('Absent if the revocation applies to all subjects'),
  matched: matchedPerson,
  revoked: z.boolean().describe('`false` only for a dry run'),
  siteWebhooks: webhooksToCheck,
  isBackend: z
    .literal(true)
    .exactOptional()
    .describe(
      "The subject has had a backend's token. Its changes to users' details, lots, the fee and money stay, so check them",
    ),
})
export type TokensRevokedBody = z.infer<typeof tokensRevoked>

/** 201 of POST /tokens and POST /tokens/renew. */
export const tokenIssued = z.strictObject({
  token: z.string(),
  subject: siteUserId,
  roles: list(z.enum(roles)),
  expiresAt: instantMs,
})
export type TokenIssuedBody = z.infer<typeof tokenIssued>

const houseSettings = z.strictObject({
  outageExtensionMinMs: count.describe('Minimum extension for an auction affected by an outage'),
  outageThresholdMs: count.describe('A server that is silent for longer than this counts as an outage'),
  recoveryMs: count
    .exactOptional()
    .describe(
      'No lot closes for this long after a server with clients has failed. 0 keeps deadlines hard. Default: 30000',
    ),
  archiveAfterMs: count.describe('How long after its end an auction is archived'),
  historyForMs: z
    .union([count, z.literal(forEver)])
    .describe("How long after its end an auction's history is removed"),
  increments: z
    .record(z.string(), increments)
    .exactOptional()
    .describe('Default increment tables by currency; absent if none are set'),
  ...organisationSettings,
})
export type HouseSettings = z.infer<typeof houseSettings>

/** The settings and features of one Raft group. */
const houseGroup = z.strictObject({ group: count, settings: houseSettings, features: list(z.string()) })
export type HouseGroup = z.infer<typeof houseGroup>

/** 200 of GET and POST /house. */
export const houseBody = z.strictObject({
  settings: houseSettings.describe('The settings of the first Raft group'),
  features: list(z.string()).describe('Features enabled in every group'),
  featuresOff: list(z.string()).describe(
    'Features that this version supports but that are off in at least one group',
  ),
  groups: list(houseGroup)
    .exactOptional()
    .describe(
      'Settings of each group, present only if they differ. Repeat the POST /house to make them consistent',
    ),
})
export type HouseBody = z.infer<typeof houseBody>

/** 200 of GET /auctions and of GET /bids. In the latter, each auction has `you`. */
export const auctionsBody = z.strictObject({
  auctions: list(auctionView),
  next: nextPage,
  status: z.enum(['ended', 'won']).exactOptional().describe('`GET /bids` repeats its `status`'),
  tags: list(z.strictObject({ name: z.string(), count }))
    .exactOptional()
    .describe('With `tags=true`: up to 50 tags, the most used first'),
})
export type AuctionsBody = z.infer<typeof auctionsBody>

export type BidEntry = z.infer<typeof bidEntry>

/** 200 of GET /auctions/:id/bids, in order of `seq`. */
export const bidsBody = z.strictObject({
  bids: list(bidEntry),
  next: count.exactOptional().describe('Pass as `after` to get the next page; absent on the last page'),
})
export type BidsBody = z.infer<typeof bidsBody>

/** 201 of POST /bids and the other bid routes. It is the `bid_accepted` frame without `replyTo`. */
export const bidPlaced = serverFrames.bid_accepted.omit({ replyTo: true })
export type BidPlacedBody = z.infer<typeof bidPlaced>

/** 200 of GET /streams/… */
export const streamBody = z.strictObject({
  events: list(z.strictObject({ cursor: z.string(), event: streamEvent })),
  next: z
    .string()
    .describe('Pass as `after` to get later events. Always present, because a stream has no end'),
  isEnd: z.boolean().describe('Whether the page reached the current end of the stream'),
  removedUntil: instantMs
    .exactOptional()
    .describe('Events between the given cursor and this time were removed by the retention policy'),
})
export type StreamBody = z.infer<typeof streamBody>
