/**
 * Response schemas for `operations/pages.ts`.
 *
 * Source: docs/guides/web.md; docs/internals/spec.md HTTP30.
 */
import { z } from 'zod'
import { buyerMatches, contactDetails } from '../auctions/buyers.ts'
import { contactFields } from '../office/organisation.ts'
import { clusterView } from '../operating/cluster-view.ts'
import { auctionId, count, instantMs, list, saleId, subjectId } from '../values/fields.ts'

export const pictureStored = z.strictObject({
  url: z.string().describe('A path on this server, for `item.images`'),
  absoluteUrl: z.string().describe('The same picture, for pages of another origin'),
  width: count,
  height: count,
})
export type PictureStoredBody = z.infer<typeof pictureStored>

/** The names of the features that the pages must be able to do without. Only those that the last release lacks belong here. */
export type PageFeature = never

export const signInMethods = z.strictObject({
  registration: z.boolean().describe('Whether anyone may register as a buyer'),
  oidc: z.boolean().describe('Whether an OpenID Connect provider is configured'),
  email: z.boolean().describe('Whether people can sign in with a code sent by e-mail'),
  texts: z.literal(true).exactOptional().describe('People can get alerts and sign-in codes by text message'),
  textsPrivacyUrl: z.string().exactOptional().describe('For the form in which people agree to texts'),
  textsTermsUrl: z.string().exactOptional().describe('For the form in which people agree to texts'),
  cards: z
    .boolean()
    .exactOptional()
    .describe('Whether invoices can be paid by card. Absent without a Stripe key'),
  orders: z.literal(true).exactOptional().describe('The after-sale services are on'),
  demo: z.literal(true).exactOptional().describe('The whole deployment is a demo'),
  required: list(z.enum(contactFields)).describe('Contact details that registration requires'),
  organisation: z.strictObject({
    name: z.string().exactOptional(),
    timeZone: z.string(),
    kind: z.enum(['charity', 'saleroom']).exactOptional(),
    contact: z.string().exactOptional().describe('The contact details that the organisation publishes'),
    logo: z.string().exactOptional().describe('Address of the logo'),
    colour: z.string().exactOptional().describe('As `#rrggbb`'),
    currency: z.string().exactOptional().describe('Default currency of new sales'),
  }),
  publicUrl: z.string().exactOptional().describe('The address to give to guests, if one is configured'),
  drill: z.boolean().exactOptional().describe('True while this deployment is a copy in drill mode'),
  replaced: z
    .literal(true)
    .exactOptional()
    .describe('A restored copy has taken the place of this deployment'),
  upgradeWaits: z.literal(true).exactOptional().describe('Some features of this version are still off'),
  featuresOn: list(z.string()).exactOptional().describe('The features that are on'),
})
export type SignInMethodsBody = z.infer<typeof signInMethods>

export const signInCode = z.strictObject({ code: z.string(), expiresAt: instantMs })
export type SignInCodeBody = z.infer<typeof signInCode>

export const signedIn = z.strictObject({
  token: z.string(),
  name: z.string().exactOptional().describe('Display name, if one is known'),
})
export type SignedInBody = z.infer<typeof signedIn>

export const oidcStarted = z
  .strictObject({ url: z.string(), state: z.string(), nonce: z.string(), verifier: z.string() })
  .describe('Send the browser to `url`, and keep the other fields until it returns')
export type OidcStartedBody = z.infer<typeof oidcStarted>

export const buyerProfile = z.strictObject({
  id: subjectId,
  name: z.string(),
  interests: list(z.string()),
  endpoint: z.string().exactOptional(),
  pausedEndpoint: z
    .string()
    .exactOptional()
    .describe('The webhook that a revocation paused. Register with it again to resume it'),
  ...contactDetails,
  matches: buyerMatches,
  erasure: z
    .strictObject({
      invoicesUntil: instantMs
        .exactOptional()
        .describe(
          'Issued invoices keep the name and postal address until this time. Absent if none has them',
        ),
      hasUnpaid: z.boolean().describe('The name and all contact details would stay until a debt is settled'),
    })
    .exactOptional()
    .describe('What an erasure would leave, if the query asks for it'),
})
export type BuyerProfileBody = z.infer<typeof buyerProfile>

const waitForBidders = {
  since: instantMs,
  waitsUntil: instantMs
    .exactOptional()
    .describe(
      'Present once a bidder has come. The earliest time at which a lot can close while most of the others are missing',
    ),
}

export const serversBody = z.strictObject({
  groups: list(
    z.strictObject({
      group: count,
      ready: z.boolean().describe('Whether its leader is reachable; if not, `servers` is empty'),
      servers: list(z.strictObject({ id: z.string(), status: z.string(), auctions: count })),
      unreachableSales: list(z.strictObject({ saleId, ...waitForBidders }))
        .exactOptional()
        .describe('The sales that are held because all or most of their lost bidders are missing'),
      unreachableItems: list(z.strictObject({ auctionId, ...waitForBidders }))
        .exactOptional()
        .describe('The same for single items. Of more than 20, it has those that can close first'),
    }),
  ),
  cluster: clusterView.exactOptional().describe('Absent while a state node runs an older version'),
})
export type ServersBody = z.infer<typeof serversBody>

export const pushKey = z.strictObject({
  publicKey: z.string().exactOptional().describe('VAPID, base64url; absent while push is off'),
})
export type PushKeyBody = z.infer<typeof pushKey>

export const deadLetters = z.strictObject({
  letters: list(
    z.strictObject({
      id: z.string(),
      kind: z.string(),
      recipient: z.string(),
      reason: z.string(),
      at: instantMs,
    }),
  ),
  more: z.boolean(),
})
export type DeadLettersBody = z.infer<typeof deadLetters>

export const deadLetterSettled = z.strictObject({
  outcome: z.enum(['dropped', 'delivered', 'requeued', 'failed']),
  detail: z.string().exactOptional(),
})
export type DeadLetterSettledBody = z.infer<typeof deadLetterSettled>

export const connectionSeen = z.strictObject({
  address: z.string().describe('The client address used for rate limits'),
  proxyHeaders: list(z.string()).describe('Names of the forwarding headers that arrived'),
  proxyTrusted: z.boolean().describe('Whether the server takes the client address from these headers'),
})

export const watchersBody = z.strictObject({
  watchers: count
    .exactOptional()
    .describe('Sockets on all servers, a few seconds behind. Present only for English auctions'),
})
export type WatchersBody = z.infer<typeof watchersBody>
