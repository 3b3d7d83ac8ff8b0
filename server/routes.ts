/** Assembles the handlers of all HTTP operations, which live in the folders of their features. */

import type { Mailer } from '../lib/mail/mailer.ts'
import type { Clock } from '../lib/runtime/clock.ts'
import type { Logger } from '../lib/runtime/logger.ts'
import type { Metrics } from '../lib/runtime/metrics.ts'
import type { AuctionId } from '../protocol/ids.ts'
import type { Cluster } from '../state-cluster/index.ts'
import { afterSaleHandlers, type OrderDesk } from './after-sale/routes.ts'
import type { Arrivals } from './arrivals.ts'
import { bidHandlers } from './auctions/bid-routes.ts'
import { editHandlers } from './auctions/edit-routes.ts'
import { auctionHandlers, createAuction, lotHandlers } from './auctions/routes.ts'
import type { Admission } from './auth/admission.ts'
import type { Tokens } from './auth/auth.ts'
import { accountsHandlers } from './billing/accounts/routes.ts'
import type { Cards } from './billing/cards/cards.ts'
import { cardHandlers } from './billing/cards/routes.ts'
import { checkoutHandlers } from './billing/checkout-routes.ts'
import { consignorHandlers } from './billing/consignor-routes.ts'
import { customerHandlers } from './billing/customers/routes.ts'
import { documentHandlers } from './billing/documents/routes.ts'
import { givingHandlers } from './billing/giving/routes.ts'
import { invoiceHandlers } from './billing/invoice-routes.ts'
import { letterHandlers } from './billing/letters/routes.ts'
import { linkHandlers } from './billing/paddle-links.ts'
import { paymentProblemHandlers } from './billing/payment-problem-routes.ts'
import { purchaseHandlers } from './billing/purchase-routes.ts'
import { resaleHandlers } from './billing/resale-routes.ts'
import { selfCheckoutHandlers } from './billing/self-checkout.ts'
import { statementHandlers } from './billing/statement-routes.ts'
import { blockHandlers } from './buyers/block-routes.ts'
import { endpointHandlers } from './buyers/endpoint-routes.ts'
import { personalDataHandlers } from './buyers/personal-data-routes.ts'
import { profileHandlers, refuseEditBySeller } from './buyers/profile-routes.ts'
import { buyerHandlers } from './buyers/routes.ts'
import { watchHandlers } from './buyers/watch-routes.ts'
import type { Catalogues } from './catalogue/catalogues.ts'
import type { ServerConfig } from './config.ts'
import { type BackupContext, backupHandlers } from './deployment/backup-routes.ts'
import { type IncidentContext, incidentHandlers } from './deployment/incident-routes.ts'
import { type ReadinessContext, readinessHandlers } from './deployment/readiness.ts'
import { houseHandlers, processHandlers } from './deployment/routes.ts'
import { type SetupContext, setupHandlers } from './deployment/setup-routes.ts'
import { buildRoutes } from './dispatch/dispatcher.ts'
import { doorHandlers } from './door/routes.ts'
import { exchangeHandlers } from './exchange/routes.ts'
import type { Route } from './http/route.ts'
import { identityHandlers } from './identity/routes.ts'
import type { Intents } from './intents.ts'
import { Prover } from './ledger/prover.ts'
import { ledgerHandlers } from './ledger/routes.ts'
import type { Backlog } from './limits/backlog.ts'
import { type Notifications, notificationHandlers } from './mail/notification-routes.ts'
import { RetryAllMail } from './mail/retry-all.ts'
import { mailHandlers } from './mail/routes.ts'
import type { MailLinks } from './mail-links.ts'
import { marketplaceHandlers } from './marketplace/routes.ts'
import type { SitePoster } from './marketplace/site-webhooks.ts'
import type { ServerMetrics } from './metrics.ts'
import { peopleHandlers } from './people/routes.ts'
import { pictureHandlers } from './pictures/routes.ts'
import { platformHandlers } from './platforms/routes.ts'
import { type ReportContext, reportHandlers } from './reports/routes.ts'
import { copyHandlers } from './sales/copies/routes.ts'
import { draftHandlers } from './sales/draft-routes.ts'
import { historyHandlers } from './sales/history-routes.ts'
import { liveHandlers } from './sales/live-routes.ts'
import { batchHandlers } from './sales/lot-batch/routes.ts'
import { pageHandlers } from './sales/page-routes.ts'
import { saleHandlers } from './sales/routes.ts'
import type { EmailSignIn } from './sign-in/email-sign-in.ts'
import { signInHandlers } from './sign-in/routes.ts'
import { staffHandlers } from './sign-in/staff-routes.ts'
import { tokenHandlers } from './sign-in/token-routes.ts'
import { streamHandlers } from './streams/routes.ts'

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
  return buildRoutes({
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
  })
}
