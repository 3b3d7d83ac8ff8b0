/** Operations of a marketplace. Source: docs/guides/marketplace.md; docs/internals/spec.md SELLER1 to SELLER4. */
import {
  addedSiteWebhookBody,
  moneyEventsBody,
  platformFeeBody,
  sellerBody,
  sellerStatementsBody,
  sellersBody,
  siteWebhooksBody,
} from '../office/billing/marketplace.ts'
import { byDispatcher, outsideSales, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const forOperators = { allow: ['operator'], resource: 'none', status: 200 } as const
const reading = {
  ...forOperators,
  method: 'GET',
  permission: 'marketplace.manage',
  audit: 'none',
  refusals: [],
} as const
const readingOwn = { ...reading, allow: ['seller', 'operator'], permission: 'sales.create' } as const
const changing = {
  ...forOperators,
  method: 'POST',
  permission: 'marketplace.manage',
  refusals: [...decided, 'not_found', 'state_changed'],
} as const

export const marketplaceOperations = {
  showPlatformFee: {
    ...readingOwn,
    path: '/marketplace/fee',
    summary: 'The platform fee',
    answer: platformFeeBody,
  },
  setPlatformFee: {
    ...changing,
    path: '/marketplace/fee',
    summary: 'Sets or removes the platform fee, for auctions and sales that have sold nothing yet',
    body: 'setPlatformFee',
    answer: platformFeeBody,
    audit: byDispatcher(outsideSales, { ...plain, amounts: 'platform-fee' }),
  },
  listSellers: {
    ...readingOwn,
    path: '/marketplace/sellers',
    summary: 'Lists the independent sellers; a seller sees only their own entry',
    query: 'sellers',
    answer: sellersBody,
  },
  saveSeller: {
    ...changing,
    path: '/marketplace/sellers',
    summary:
      'Enters an independent seller, which is final, changes the name on their statements, or vouches for them',
    body: 'saveSeller',
    answer: sellerBody,
    audit: byDispatcher(outsideSales, { ...plain, concerns: ['response.id'], amounts: 'seller' }),
  },
  listSellerStatements: {
    ...readingOwn,
    path: '/marketplace/sellers/:subject/statements',
    summary: "A seller's statements in all their auctions and sales, for operators and that seller",
    resource: 'person-billing',
    permission: 'statements.read',
    allowsOwn: true,
    query: 'sellerStatements',
    answer: sellerStatementsBody,
    refusals: ['not_found'],
  },
  readMoneyEvents: {
    ...readingOwn,
    path: '/marketplace/events',
    summary: 'The stream of purchases, invoices, payments, refunds and payouts; a seller gets only their own',
    query: 'moneyEvents',
    answer: moneyEventsBody,
    refusals: ['cursor_unknown'],
  },
  listSiteWebhooks: {
    ...reading,
    path: '/marketplace/webhooks',
    summary: "Lists the site's webhooks with their failures and stuck events",
    answer: siteWebhooksBody,
  },
  addSiteWebhook: {
    ...changing,
    path: '/marketplace/webhooks',
    summary:
      'Adds a webhook that gets later events of money or of lots, signed and in order within a sale. With `skip`, gives up on a stuck event',
    body: 'addSiteWebhook',
    status: 201,
    answer: addedSiteWebhookBody,
    audit: byDispatcher(outsideSales, { ...plain, record: 'response.id', reason: 'body.skip' }),
  },
  removeSiteWebhook: {
    ...changing,
    method: 'DELETE',
    path: '/marketplace/webhooks/:webhookId',
    summary:
      'Removes a webhook. Events of money that it has not received stay in their stream, but those of lots are dropped',
    answer: siteWebhooksBody,
    audit: byDispatcher(outsideSales, plain),
  },
} as const satisfies Record<string, Operation>
