/**
 * The server's settings: addresses, tokens and limits. `lib/runtime/config.ts` loads them.
 *
 * Every limit has a default, so nothing in the server is unbounded. Limits that contradict each other are
 * refused with the reason. Source: docs/internals/spec.md CONFIG8, RATE, FLOW.
 */

import { mailRule, mailSettings } from '../../lib/mail/settings.ts'
import { pdfSettings } from '../../lib/pdf/settings.ts'
import {
  type ConfigOf,
  choice,
  configSection,
  flag,
  integer,
  isGiven,
  isHttpUrl,
  list,
  text,
} from '../../lib/runtime/config.ts'
import { hostIn, isLoopback, isNetwork } from '../../lib/runtime/networks.ts'
import { stripeAccountSettings, stripeRule, stripeServerSettings } from '../../lib/stripe/settings.ts'
import { textRule, textSettings } from '../../lib/texts/settings.ts'
import { isId } from '../../protocol/ids.ts'
import { pictureBytesMax, tokenTtlSecondsMax } from '../../protocol/limits.ts'
import { parseMoment } from '../../protocol/values/moments.ts'
import { parseServerUrl } from './server-urls.ts'

export const serverSection = configSection(
  'server',
  {
    host: { is: text().default('127.0.0.1'), scope: 'machine', doc: 'Address to listen on' },
    port: {
      is: integer(0, 65_535).default(8080),
      scope: 'machine',
      doc: 'Port to listen on; 0 picks a free one',
    },
    publicUrl: {
      is: text()
        .refine(
          (url) => isHttpUrl(url) && !url.endsWith('/'),
          'must be an http or https address without a trailing slash',
        )
        .optional(),
      doc: 'Public URL of this deployment. Links in e-mail and notifications, and the single sign-on redirect, are based on it',
    },
    serverUrls: {
      is: list(
        (entry) => parseServerUrl(entry) !== undefined,
        'must be pairs such as server-1=https://a.auctions.example, without a trailing slash',
      ).default([]),
      doc: 'Public URL of each server, as ID=URL. Clients move to another of them when their server fails',
    },
    carrier: {
      env: 'MARTILLO_SERVER_CARRIER',
      is: choice(['auto', 'uws', 'node']).default('auto'),
      scope: 'machine',
      doc: 'HTTP and WebSocket transport: uws (uWebSockets.js), node (node:http and ws) or auto (uws if it is available)',
    },
    serverTlsCert: {
      is: text().optional(),
      scope: 'machine',
      doc: 'TLS certificate file (PEM, including the chain) for client connections. Default: no TLS',
    },
    serverTlsKey: {
      is: text().optional(),
      scope: 'machine',
      doc: 'Private key file (PEM) for serverTlsCert. Both files are reloaded when they change',
    },
    dataDir: { is: text().default('./data'), scope: 'machine', doc: 'Folder for all persistent data' },
    logRequests: {
      is: choice(['traced', 'acts', 'all']).default('acts'),
      scope: 'machine',
      doc: 'Which requests are logged: traced (requests with a traceparent), acts (also operator and seller actions) or all (also bids)',
    },
    serverId: {
      is: text().refine(isId, 'must be 1 to 128 characters of A-Z a-z 0-9 . _ : @ -').default('server-1'),
      scope: 'machine',
      doc: 'Name of this server, unique among the running servers of the cluster',
    },

    jwtSecret: {
      is: text().refine(isKey, 'must be base64url of at least 32 bytes').optional(),
      secret: true,
      scope: 'machine',
      doc: 'Token signing key: at least 32 bytes, in base64url. Default: generated at first start and stored in the data folder',
    },
    jwtSecretOther: {
      is: text().refine(isKey, 'must be base64url of at least 32 bytes').optional(),
      secret: true,
      scope: 'machine',
      doc: 'Second key whose tokens are also accepted, for rotating jwtSecret: the new key before the switch, the old key after it',
    },
    jwtSecretOtherUntil: {
      is: text()
        .refine((value) => momentOf(value) !== undefined, 'must be a timestamp such as 2027-03-01T00:00:00Z')
        .optional(),
      scope: 'machine',
      doc: 'Timestamp, with time zone, until which tokens signed with jwtSecretOther are accepted',
    },
    tokenAudience: { is: text().default('martillo'), doc: 'The `aud` that tokens must carry' },
    tokenIssuer: {
      is: text().optional(),
      doc: "The `iss` required in the identity provider's tokens. Needed with jwksUrl or jwksFile",
    },
    authorityAudience: {
      is: text().optional(),
      doc: "The `aud` required in the identity provider's tokens. Default: tokenAudience",
    },
    tokenAudienceRequired: {
      is: flag().default(true),
      doc: "Whether the identity provider's tokens must have an `aud`. An `aud` other than authorityAudience is always rejected",
    },
    tokenSellersAreStaff: {
      is: flag().default(false),
      doc:
        "The identity provider's sellers are your own staff, and their sales are the house's. Set it only for your " +
        "organisation's own directory",
    },
    tokenRolesClaim: {
      is: text().default('roles'),
      doc: "Claim that holds the roles in the identity provider's tokens, such as roles, scope or realm_access.roles",
    },
    tokenRoles: {
      is: list(isRolePair, 'must be pairs such as buyer=bidder').default(['bidder=bidder', 'seller=seller']),
      doc:
        "Maps the identity provider's roles to Martillo's (bidder, seller, operator). *=bidder gives " +
        'all its tokens the bidder role',
    },
    jwksUrl: {
      is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
      doc: "URL of the identity provider's public keys (JWKS)",
    },
    jwksFile: {
      is: text().optional(),
      compared: isGiven,
      notInherited: 'It names a file on one machine',
      doc: "File containing the identity provider's public keys (JWKS)",
    },
    tokenToleranceSeconds: {
      is: integer(0, 300).default(5),
      doc: "Clock skew allowed when checking a token's expiry",
    },
    tokenTtlSeconds: {
      is: integer(60, tokenTtlSecondsMax).default(90 * 24 * 60 * 60),
      doc: 'Lifetime of the token that a buyer gets on registration. It can be renewed until it expires',
    },
    tokensCachedMax: {
      is: integer(1, 1_000_000).default(20_000),
      scope: 'machine',
      doc: 'Maximum number of verified tokens to cache',
    },
    oidcClientId: {
      is: text().optional(),
      doc: 'Client id at the OpenID Connect provider that tokenIssuer names; turns on single sign-on',
    },
    oidcClientSecret: {
      is: text().optional(),
      secret: true,
      doc: 'Client secret for oidcClientId. Omit it for a public client',
    },
    oidcScope: { is: text().default('openid profile'), doc: 'Scopes to request, separated by spaces' },
    oidcSessionSeconds: {
      is: integer(60, tokenTtlSecondsMax).default(12 * 60 * 60),
      doc: 'How long a single sign-on lasts',
    },
    registrationOpen: {
      is: flag().default(true),
      doc: "Whether anyone may register as a buyer. If not, only operators and the holders of a bidder's token may",
    },
    defaultCurrency: {
      is: text().refine(isCurrency, 'must be three capital letters').default('USD'),
      doc: 'Default currency of auctions (ISO 4217)',
    },

    pictures: {
      is: text().refine(isStorageLocation, 'must be a folder, or s3://bucket/prefix').optional(),
      compared: (place: unknown) => (String(place).startsWith('s3://') ? place : undefined),
      doc:
        'Folder or s3://bucket/prefix for uploaded pictures, shared by all servers. Default: `martillo ' +
        'start` uses pictures/ in the data folder, and `martillo server` accepts no uploads',
    },
    picturesS3Endpoint: {
      is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
      doc: 'URL of an S3-compatible store. Default: AWS',
    },
    picturesFolderBytesMax: {
      is: integer(0, Number.MAX_SAFE_INTEGER).default(10 * 1024 ** 3),
      doc: 'Maximum total size of the pictures in the folder, in bytes. Beyond it, or with less than 256 MiB of free disk, an upload gets limit_exceeded',
    },
    pictureBytesPerDay: {
      is: integer(pictureBytesMax, Number.MAX_SAFE_INTEGER).default(4 * 1024 ** 3),
      doc: 'Bytes that one seller may upload to this server in a day. Further uploads get 429',
    },

    invoiceRecipientDays: {
      is: integer(1, 36_600).default(4018),
      doc: "Days for which a new invoice keeps its recipient's name and address, even if the person is erased. The default is 11 years",
    },

    trustedProxies: {
      is: list(isNetwork, 'must be addresses or networks such as 10.0.0.0/8 or ::1').default([]),
      doc: 'Addresses or networks of proxies whose X-Forwarded-For header is trusted',
    },
    forwardedHeader: {
      is: choice(['x-forwarded-for', 'forwarded']).default('x-forwarded-for'),
      doc: "Header in which trusted proxies pass the client's address. The other header is ignored, because a client can forge it",
    },
    operatorNetworks: {
      is: list(isNetwork, 'must be addresses or networks such as 10.0.0.0/8 or ::1').default([
        '127.0.0.0/8',
        '::1/128',
      ]),
      scope: 'machine',
      doc: 'Addresses or networks that may read /metrics without an operator token',
    },
    corsOrigins: {
      is: list(isOrigin, 'must be * or origins such as https://shop.example').default(['*']),
      doc: 'Origins allowed to call the API from a browser; * allows all (the API uses no cookies)',
    },

    socketsMax: {
      is: integer(1, 1_000_000).default(50_000),
      scope: 'machine',
      doc: "Maximum number of WebSockets on this server. Further sockets are closed (1013), except operators'",
    },
    socketsPerAddressMax: {
      is: integer(1, 1_000_000).default(20_000),
      doc: 'Maximum number of WebSockets per bidder, or per IP address for anonymous clients. Further sockets are closed (4429)',
    },
    subscriptionsPerSocketMax: {
      is: integer(1, 100_000).default(10_000),
      doc: 'Maximum number of auctions that one socket may watch. Further ones get limit_exceeded',
    },
    subscriptionsMax: {
      is: integer(1, 100_000_000).default(1_000_000),
      scope: 'machine',
      doc: 'Maximum number of auction subscriptions across all sockets of this server. Further ones get overloaded',
    },
    commandsPerSocketMax: {
      is: integer(1, 100_000).default(2000),
      doc: 'Maximum number of in-flight bids and orders per socket. Further ones get overloaded',
    },
    requestsMax: {
      is: integer(1, 1_000_000).default(20_000),
      scope: 'machine',
      doc: 'Maximum number of in-flight HTTP requests on this server. Further ones get 503, except probes and operators',
    },
    requestsPerAddressMax: {
      is: integer(1, 1_000_000).default(2000),
      doc: 'Maximum number of in-flight HTTP requests per client (token subject, or IP address without a token). Further ones get 503. GET requests beyond 512 wait, and do not count meanwhile',
    },
    heldBytesPerAddressMax: {
      is: integer(64 * 1024, 1024 * 1024 * 1024).default(16 * 1024 * 1024),
      doc: 'Maximum bytes buffered per client (token subject or IP address) for request bodies and for frames awaiting token verification. Beyond it: 503, or close code 4429',
    },
    heldBytesMax: {
      is: integer(64 * 1024, 1024 * 1024 * 1024).default(256 * 1024 * 1024),
      scope: 'machine',
      doc: 'Maximum bytes buffered across all clients for request bodies and for frames awaiting token verification. Beyond it: 503, except for operators',
    },
    bytesPerSecond: {
      is: integer(1024, 1024 * 1024 * 1024).default(32 * 1024 * 1024),
      doc: 'Bytes of frames and request bodies per second per client (token subject or IP address). Beyond it: 429, or close code 4429',
    },
    bytesBurst: {
      is: integer(64 * 1024, 1024 * 1024 * 1024).default(128 * 1024 * 1024),
      doc: 'Burst size for bytesPerSecond',
    },
    framesPerSecond: {
      is: integer(1, 1_000_000).default(2000),
      doc: 'Frames per second per socket. Further frames get rate_limited, and a socket that keeps sending is closed (4429)',
    },
    framesBurst: { is: integer(1, 1_000_000).default(20_000), doc: 'Burst size for framesPerSecond' },
    bidsPerSecond: {
      is: integer(1, 1_000_000).default(1000),
      doc: 'Bids and orders per second per bidder. Further ones get rate_limited (429)',
    },
    bidsBurst: { is: integer(1, 1_000_000).default(2000), doc: 'Burst size for bidsPerSecond' },
    requestsPerSecond: {
      is: integer(1, 1_000_000).default(10_000),
      doc: 'HTTP requests and new sockets per second per client (token subject or IP address). Further ones get 429',
    },
    requestsBurst: {
      is: integer(1, 1_000_000).default(20_000),
      doc: 'Burst size for requestsPerSecond',
    },
    registrationsPerSecond: {
      is: integer(1, 1_000_000).default(1),
      doc: 'Buyer registrations per second per IP address, and token renewals per second per subject. Further ones get 429',
    },
    registrationsBurst: {
      is: integer(1, 1_000_000).default(2500),
      doc: 'Burst size for registrationsPerSecond. All guests at a venue may share one IP address',
    },
    signInCodesBurst: {
      is: integer(1, 1_000_000).default(2500),
      doc: 'Unused sign-in codes that one IP address can have mailed. After that, it gets one every 20 seconds. Wrong codes have the same burst',
    },
    registrationsOfAllPerSecond: {
      is: integer(1, 1_000_000).default(50),
      doc: 'Anonymous buyer registrations per second across all IP addresses. Further ones get 429',
    },
    registrationsOfAllBurst: {
      is: integer(1, 1_000_000).default(5000),
      doc: 'Burst size for registrationsOfAllPerSecond',
    },
    ratedKeysMax: {
      is: integer(100, 10_000_000).default(100_000),
      scope: 'machine',
      doc: 'Maximum number of addresses or bidders that each rate limiter tracks. The longest-unused one is forgotten',
    },

    bodyTimeoutMs: {
      is: integer(100, 600_000).default(10_000),
      doc: 'Timeout for receiving a request body and, with the node transport, a WebSocket message. A late body gets 408. A signed-in upload may take half an hour, unless it stalls for this long',
    },
    bufferedBytesMax: {
      is: integer(4096, 64 * 1024 * 1024).default(64 * 1024),
      doc: 'Unread bytes above which a socket gets only the latest price instead of every price',
    },
    queuedBytesMax: {
      is: integer(4096, 64 * 1024 * 1024).default(512 * 1024),
      doc: 'Maximum bytes of responses and private frames queued for a slow socket before it is closed (4413)',
    },
    unreadMsMax: {
      is: integer(100, 600_000).default(30_000),
      doc: 'How long a socket with unread bytes may go without reading before it is closed (4413)',
    },
    heartbeatMs: {
      is: integer(100, 300_000).default(15_000),
      doc: 'Idle time after which a socket is pinged. After twice this time it is closed (4408)',
    },
    drainGraceMs: {
      is: integer(0, 600_000).default(5000),
      scope: 'machine',
      doc: 'Time between sending the drain frame and closing all sockets when the server stops',
    },

    ...mailSettings,
    ...textSettings,
    ...pdfSettings,
    ...stripeAccountSettings,
    ...stripeServerSettings,
    publishWindow: {
      is: integer(1, 100_000).default(1000),
      doc: 'Maximum number of notifications in flight to the queue. Recipients that are behind do not count',
    },
  },
  [
    mailRule,
    textRule,
    stripeRule,
    {
      reason: 'serverTlsCert and serverTlsKey belong together; set both or none',
      holds: (config) => (config.serverTlsCert === undefined) === (config.serverTlsKey === undefined),
    },
    {
      reason:
        'jwtSecretOther, jwtSecretOtherUntil and jwtSecret belong together; set all three, or jwtSecret alone',
      holds: ({ jwtSecret, jwtSecretOther, jwtSecretOtherUntil }) =>
        (jwtSecretOther === undefined) === (jwtSecretOtherUntil === undefined) &&
        (jwtSecretOther === undefined || (jwtSecret !== undefined && jwtSecret !== jwtSecretOther)),
    },
    {
      reason: 'jwksUrl and jwksFile both name the published keys; set one',
      holds: (config) => config.jwksUrl === undefined || config.jwksFile === undefined,
    },
    {
      reason:
        'jwksUrl or jwksFile without tokenIssuer would accept tokens meant for other services; set tokenIssuer',
      holds: ({ jwksUrl, jwksFile, tokenIssuer }) =>
        tokenIssuer !== undefined || (jwksUrl === undefined && jwksFile === undefined),
    },
    {
      reason:
        'oidcClientId needs publicUrl, and tokenIssuer with an https address (http on loopback only); set both',
      holds: ({ oidcClientId, publicUrl, tokenIssuer = '' }) =>
        oidcClientId === undefined || (publicUrl !== undefined && isSecureUrl(tokenIssuer)),
    },
    {
      reason: 'socketsPerAddressMax above socketsMax would never be reached; lower it',
      holds: (config) => config.socketsPerAddressMax <= config.socketsMax,
    },
    {
      reason: 'subscriptionsPerSocketMax above subscriptionsMax lets one socket take them all; lower it',
      holds: (config) => config.subscriptionsPerSocketMax <= config.subscriptionsMax,
    },
    {
      reason:
        'a burst smaller than its per-second rate lowers that rate; raise framesBurst, bidsBurst, requestsBurst or registrationsBurst',
      holds: (config) =>
        config.framesBurst >= config.framesPerSecond &&
        config.bidsBurst >= config.bidsPerSecond &&
        config.requestsBurst >= config.requestsPerSecond &&
        config.registrationsBurst >= config.registrationsPerSecond,
    },
    {
      reason: 'queuedBytesMax below bufferedBytesMax would close sockets before they count as slow; raise it',
      holds: (config) => config.queuedBytesMax >= config.bufferedBytesMax,
    },
  ],
)

export type ServerConfig = ConfigOf<typeof serverSection.settings>

function isSecureUrl(value: string): boolean {
  return isHttpUrl(value) && (value.startsWith('https:') || isLoopback(hostIn(new URL(value).host)))
}

/** A folder, or `s3://bucket/prefix`. */
export function isStorageLocation(value: string): boolean {
  return !value.includes('://') || /^s3:\/\/[a-z\d][a-z\d.-]+(\/[\w.-]+)*\/?$/.test(value)
}

function isKey(value: string): boolean {
  return Buffer.from(value, 'base64url').length >= 32
}

/** Parses an RFC 3339 time with a zone into epoch ms. Returns `undefined` for anything else. */
export function momentOf(value: string): number | undefined {
  const moment = parseMoment(value)
  return moment?.hasZone === true ? moment.atMs : undefined
}

/**
 * Whether a value is `*` or an origin as browsers send it. With a path or a capital letter it would never
 * match.
 */
function isOrigin(value: string): boolean {
  return value === '*' || (URL.canParse(value) && new URL(value).origin === value)
}

function isRolePair(pair: string): boolean {
  return /^.+=(bidder|seller|operator)$/.test(pair)
}

function isCurrency(value: string): boolean {
  return /^[A-Z]{3}$/.test(value)
}
