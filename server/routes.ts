/** Assembles the handlers of all HTTP operations, which live in the folders of their features. */

import type { Mailer } from '../lib/mail/mailer.ts'
import type { Clock } from '../lib/runtime/clock.ts'
import type { Logger } from '../lib/runtime/logger.ts'
import type { Metrics } from '../lib/runtime/metrics.ts'
import type { AuctionId } from '../protocol/ids.ts'
import type { Cluster } from '../state-cluster/index.ts'
import { createEnginePolicy } from './engine/access/rules.ts'
import { tokenHandlers } from './engine/access/token-routes.ts'
import type { Arrivals } from './engine/arrivals.ts'
import { bidHandlers } from './engine/auctions/bid-routes.ts'
import { editHandlers } from './engine/auctions/edit-routes.ts'
import { auctionHandlers, createAuction, lotHandlers } from './engine/auctions/routes.ts'
import type { Admission } from './engine/auth/admission.ts'
import type { Tokens } from './engine/auth/auth.ts'
import type { Catalogues } from './engine/catalogue/catalogues.ts'
import type { ServerConfig } from './engine/config.ts'
import { type BackupContext, backupHandlers } from './engine/deployment/backup-routes.ts'
import { type IncidentContext, incidentHandlers } from './engine/deployment/incident-routes.ts'
import { houseHandlers, processHandlers } from './engine/deployment/routes.ts'
import { buildRoutes } from './engine/dispatch/dispatcher.ts'
import { exchangeHandlers } from './engine/exchange/routes.ts'
import type { Handlers, Route } from './engine/http/route.ts'
import { type Notifications, notificationHandlers } from './engine/jobs/notification-routes.ts'
import { Prover } from './engine/ledger/prover.ts'
import { ledgerHandlers } from './engine/ledger/routes.ts'
import type { Backlog } from './engine/limits/backlog.ts'
import type { ServerMetrics } from './engine/metrics.ts'
import { streamHandlers } from './engine/streams/routes.ts'
import { afterSaleHandlers, type OrderDesk } from './office/after-sale/routes.ts'
import { accountsHandlers } from './office/billing/accounts/routes.ts'
import { billingMeters } from './office/billing/audit-amounts.ts'
import type { Cards } from './office/billing/cards/cards.ts'
import { cardHandlers } from './office/billing/cards/routes.ts'
import { checkoutHandlers } from './office/billing/checkout-routes.ts'
import { consignorHandlers } from './office/billing/consignor-routes.ts'
import { customerHandlers } from './office/billing/customers/routes.ts'
import { documentHandlers } from './office/billing/documents/routes.ts'
import { givingHandlers } from './office/billing/giving/routes.ts'
import { billingGuards } from './office/billing/guards.ts'
import { invoiceHandlers } from './office/billing/invoice-routes.ts'
import { letterHandlers } from './office/billing/letters/routes.ts'
import { linkHandlers } from './office/billing/paddle-links.ts'
import { paymentProblemHandlers } from './office/billing/payment-problem-routes.ts'
import { billingRules } from './office/billing/policy.ts'
import { purchaseHandlers } from './office/billing/purchase-routes.ts'
import { resaleHandlers } from './office/billing/resale-routes.ts'
import { selfCheckoutHandlers } from './office/billing/self-checkout.ts'
import { statementHandlers } from './office/billing/statement-routes.ts'
import { peopleHandlers } from './office/directory/routes.ts'
import type { Intents } from './office/intents.ts'
import type { MailLinks } from './office/mail/mail-links.ts'
import { RetryAllMail } from './office/mail/retry-all.ts'
import { mailHandlers } from './office/mail/routes.ts'
import { marketplacePolicy } from './office/marketplace/policy.ts'
import { marketplaceHandlers } from './office/marketplace/routes.ts'
import type { SitePoster } from './office/marketplace/site-webhooks.ts'
import { blockHandlers } from './office/people/buyers/block-routes.ts'
import { endpointHandlers } from './office/people/buyers/endpoint-routes.ts'
import { personalDataHandlers } from './office/people/buyers/personal-data-routes.ts'
import { profileHandlers } from './office/people/buyers/profile-routes.ts'
import { buyerHandlers } from './office/people/buyers/routes.ts'
import { watchHandlers } from './office/people/buyers/watch-routes.ts'
import { doorHandlers } from './office/people/door/routes.ts'
import { identityHandlers } from './office/people/identity/routes.ts'
import { peoplePolicy, refuseEditBySeller } from './office/people/policy.ts'
import type { EmailSignIn } from './office/people/sign-in/email-sign-in.ts'
import { signInHandlers } from './office/people/sign-in/routes.ts'
import { staffHandlers } from './office/people/sign-in/staff-routes.ts'
import { pictureHandlers } from './office/pictures/routes.ts'
import { platformHandlers } from './office/platforms/routes.ts'
import { type ReportContext, reportHandlers } from './office/reports/routes.ts'
import { copyHandlers } from './office/sales/copies/routes.ts'
import { draftHandlers } from './office/sales/draft-routes.ts'
import { historyHandlers } from './office/sales/history-routes.ts'
import { liveHandlers } from './office/sales/live-routes.ts'
import { batchHandlers } from './office/sales/lot-batch/routes.ts'
import { pageHandlers } from './office/sales/page-routes.ts'
import { salesPolicy } from './office/sales/policy.ts'
import { saleHandlers } from './office/sales/routes.ts'
import { type ReadinessContext, readinessHandlers } from './office/setup/readiness.ts'
import { type SetupContext, setupHandlers } from './office/setup/setup-routes.ts'

export interface RouteContext
  extends ReportContext,
    BackupContext,
    ReadinessContext,
    SetupContext,
    IncidentContext {
  readonly config: ServerConfig
  readonly cluster: Cluster
  readonly clock: Clock
  readonly emailSignIn: EmailSignIn
  readonly intents: Intents
  readonly logger: Logger
  /** Undefined if no mail server is configured. Read this and `cards` for each request, because the office can change them. */
  readonly mailer: Mailer | undefined
  readonly mailLinks: MailLinks
  /** Undefined without a Stripe key. */
  readonly cards: Cards | undefined
  readonly notifications: Notifications | undefined
  readonly webDir?: string | undefined
  readonly tokens: Tokens
  readonly admission: Admission
  readonly catalogues: Catalogues
  readonly backlog: Backlog
  readonly arrivals: Arrivals
  readonly registry: Metrics
  readonly metrics: ServerMetrics
  readonly beforeUpgrade?: (() => Promise<void>) | undefined
  readonly isDraining: () => boolean
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
  /** The secret that signs the notifications of a buyer. */
  readonly webhookSecretOf?: (signer: string) => string
  readonly sitePoster?: SitePoster | undefined
  /** The client for after-sale queries. Absent if after-sale is off. */
  readonly orderDesk?: () => OrderDesk | undefined
  /** Counts the sockets that watch an auction, on all servers. */
  readonly watchersOf: (auctionId: AuctionId) => Promise<number>
  /** Tells the conductor of a deadline that may be earlier than the ones it knows. */
  readonly dueAt: (auctionId: AuctionId, atMs: number) => void
}

export function routes(context: RouteContext): readonly Route[] {
  const prover = new Prover(context.cluster, context.clock)
  const retryAllMail = new RetryAllMail(context)
  const sales = {
    ...saleHandlers(context, (call, body, lotId, sale) => createAuction(context, call, body, lotId, sale)),
    ...draftHandlers(context),
  }
  const handlers: Handlers = {
    ...processHandlers(context),
    ...buyerHandlers(context),
    ...tokenHandlers(context),
    ...houseHandlers(context),
    ...streamHandlers,
    ...historyHandlers,
    ...auctionHandlers(context),
    ...editHandlers(context),
    ...bidHandlers(context),
    ...sales,
    ...copyHandlers(context, sales),
    ...batchHandlers(context),
    ...givingHandlers(context),
    ...doorHandlers(context),
    ...selfCheckoutHandlers(context),
    ...resaleHandlers(context),
    ...linkHandlers(context),
    ...marketplaceHandlers(context),
    ...lotHandlers(context),
    ...liveHandlers(context),
    ...notificationHandlers(retryAllMail.guarded),
    ...mailHandlers(context, retryAllMail),
    ...documentHandlers(context),
    ...letterHandlers(context),
    ...pageHandlers(context),
    ...invoiceHandlers(context),
    ...paymentProblemHandlers,
    ...checkoutHandlers(context),
    ...customerHandlers(context),
    ...cardHandlers(context),
    ...platformHandlers(context, refuseEditBySeller),
    ...peopleHandlers(context, refuseEditBySeller),
    ...pictureHandlers(context),
    ...signInHandlers(context),
    ...identityHandlers(context),
    ...staffHandlers(context),
    ...endpointHandlers(context),
    ...profileHandlers(context),
    ...watchHandlers(context),
    ...ledgerHandlers(context, prover),
    ...consignorHandlers(context, profileHandlers(context).changeBuyer),
    ...statementHandlers(prover),
    ...accountsHandlers(context),
    ...reportHandlers(context),
    ...backupHandlers(context),
    ...setupHandlers(context),
    ...readinessHandlers(context),
    ...incidentHandlers(context),
    ...personalDataHandlers(context),
    ...purchaseHandlers(context),
    ...blockHandlers(context.cluster),
    ...exchangeHandlers(context),
    ...afterSaleHandlers(context.orderDesk),
  }
  return buildRoutes(handlers, [
    createEnginePolicy(context.admission),
    peoplePolicy,
    salesPolicy,
    marketplacePolicy,
    { guards: billingGuards, meters: billingMeters, rules: billingRules },
  ])
}
