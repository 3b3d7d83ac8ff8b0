/**
 * Operations that the web pages need: pictures, link previews, sign-in, profile and servers.
 *
 * Source: docs/guides/web.md; docs/reference/spec.md PICTURE, SIGNIN, HTTP30.
 */
import {
  buyerProfile,
  connectionSeen,
  deadLetterSettled,
  deadLetters,
  oidcStarted,
  pictureStored,
  pushKey,
  serversBody,
  signedIn,
  signInCode,
  signInMethods,
  watchersBody,
} from '../page-answers.ts'
import type { Operation } from './operation.ts'

const pictureTypes = ['image/jpeg', 'image/png', 'image/webp'] as const

export const pageOperations = {
  uploadPicture: {
    method: 'POST',
    path: '/pictures',
    summary: 'Stores a picture for lots; the same bytes always get the same address',
    allow: ['seller', 'operator'],
    upload: pictureTypes,
    status: 201,
    answer: pictureStored,
    refusals: ['not_found', 'limit_exceeded', 'request_timeout', 'body_too_large'],
  },
  readPicture: {
    method: 'GET',
    path: '/pictures/uploads/:name',
    summary: 'An uploaded picture',
    status: 200,
    mediaTypes: pictureTypes,
  },
  removePicture: {
    method: 'DELETE',
    path: '/pictures/uploads/:name',
    summary: 'Deletes an uploaded picture',
    allow: ['operator'],
    status: 204,
  },
  shareAuction: {
    method: 'GET',
    path: '/share/:id',
    summary: 'A page with the Open Graph tags of an auction, which redirects browsers to it',
    status: 200,
    mediaTypes: ['text/html'],
    refusals: ['auction_not_found'],
  },
  countWatchers: {
    method: 'GET',
    path: '/auctions/:id/watchers',
    summary: 'The number of people watching an auction now',
    status: 200,
    answer: watchersBody,
    refusals: ['auction_not_found'],
  },

  showSignInMethods: {
    method: 'GET',
    path: '/sign-in',
    summary: 'The sign-in methods that are available',
    status: 200,
    answer: signInMethods,
  },
  createSignInCode: {
    method: 'POST',
    path: '/sign-in/codes',
    summary: 'Creates a one-time code for the token of the request',
    allow: ['operator'],
    body: 'createSignInCode',
    status: 201,
    answer: signInCode,
  },
  redeemSignInCode: {
    method: 'POST',
    path: '/sign-in/redeem',
    summary: 'Exchanges a one-time code for a token; a code from /sign-in/codes works over loopback only',
    body: 'redeemSignInCode',
    status: 200,
    answer: signedIn,
  },
  startOidc: {
    method: 'POST',
    path: '/sign-in/oidc/start',
    summary: 'Starts an OpenID Connect sign-in (authorization code with PKCE)',
    body: 'startOidc',
    status: 200,
    answer: oidcStarted,
    refusals: ['not_found'],
  },
  finishOidc: {
    method: 'POST',
    path: '/sign-in/oidc/finish',
    summary: 'Exchanges the response of the identity provider for a token',
    body: 'finishOidc',
    status: 200,
    answer: signedIn,
    refusals: ['not_found'],
  },

  showBuyer: {
    method: 'GET',
    path: '/buyers/:id',
    summary: "Shows a buyer's record; sellers see only the name and contact details of people in their sales",
    allow: ['bidder', 'seller', 'operator'],
    status: 200,
    answer: buyerProfile,
  },
  showPushKey: {
    method: 'GET',
    path: '/push',
    summary: 'The key that browsers subscribe to web push with',
    status: 200,
    answer: pushKey,
  },
  showConnection: {
    method: 'GET',
    path: '/connection',
    summary: 'The client address as the server sees it, for checking a proxy setup',
    status: 200,
    answer: connectionSeen,
  },
  listDeadLetters: {
    method: 'GET',
    path: '/dead-letters',
    summary: 'The first 100 notifications that could not be delivered',
    allow: ['operator'],
    status: 200,
    answer: deadLetters,
  },
  settleDeadLetter: {
    method: 'POST',
    path: '/dead-letters',
    summary: 'Retries or drops a dead letter',
    allow: ['operator'],
    body: 'settleDeadLetter',
    status: 200,
    answer: deadLetterSettled,
    refusals: ['not_found'],
  },
  listServers: {
    method: 'GET',
    path: '/house/servers',
    summary: 'The Raft groups, and the servers that each one knows',
    allow: ['operator'],
    status: 200,
    answer: serversBody,
  },
} as const satisfies Readonly<Record<string, Operation>>
