/** Opens the office on a server: its shared parts, and its features. */

import { createMailer, type Mailer } from '../../lib/mail/mailer.ts'
import type { MailConfig } from '../../lib/mail/settings.ts'
import type { ReadFreeBytes } from '../../lib/runtime/free-space.ts'
import type { TextConfig } from '../../lib/texts/settings.ts'
import type { Readiness } from '../../protocol/operating/readiness.ts'
import { isFullyTrusted } from '../../protocol/sales/seller-standing.ts'
import { reads } from '../../state-cluster/office.ts'
import type { ServerConfig } from '../engine/config.ts'
import { type Engine, type Feature, type Office, openFeatures } from '../engine/feature.ts'
import type { Notifications } from '../engine/jobs/notification-routes.ts'
import { meterOrderMarks } from './after-sale/audit-amounts.ts'
import { watchOrderServices } from './after-sale/health.ts'
import { createParcelReader } from './after-sale/parcels.ts'
import { afterSaleHandlers, type OrderDesk, type ReadStoredSimulations } from './after-sale/routes.ts'
import { markConsignors } from './billing/bidding-consignors.ts'
import { type Cards, createCards } from './billing/cards/cards.ts'
import type { ChangePerson } from './billing/consignor-routes.ts'
import { defineTransfers } from './billing/customers/transfer.ts'
import { readLook } from './billing/documents/look.ts'
import type { WithParcel } from './billing/documents/routes.ts'
import { billing } from './billing/feature.ts'
import { listPushCorrections, writePushNote } from './billing/push-note.ts'
import { AccountWarnings } from './directory/account-warnings.ts'
import { auditDirectory } from './directory/audit-names.ts'
import { peopleHandlers } from './directory/routes.ts'
import { readListing, readSellerStanding } from './directory/seller-standings.ts'
import { Intents } from './intents.ts'
import { mail } from './mail/feature.ts'
import { createListingWatcher } from './mail/interest-matching.ts'
import { isMatchEntry, listMatchPushes } from './mail/interest-notices.ts'
import { MailLinks } from './mail/mail-links.ts'
import { messageRecorder } from './mail/message-records.ts'
import { createOutboxMail } from './mail/outbox-mail.ts'
import { marketplace } from './marketplace/feature.ts'
import { salesLimitPolicy } from './marketplace/limits-policy.ts'
import type { SitePoster } from './marketplace/site-webhooks.ts'
import { profileHandlers } from './people/buyers/profile-routes.ts'
import { people } from './people/feature.ts'
import { refuseRecordChange } from './people/record-policy.ts'
import { EmailSignIn } from './people/sign-in/email-sign-in.ts'
import type { PictureStores } from './pictures/open-store.ts'
import { pictureHandlers } from './pictures/routes.ts'
import { platformHandlers } from './platforms/routes.ts'
import { reportHandlers, type SearchLogs } from './reports/routes.ts'
import { sales } from './sales/feature.ts'
import { searchHandlers } from './search/routes.ts'
import { meterSetup } from './setup/audit-fields.ts'
import { createReadinessCheck, readinessHandlers } from './setup/readiness.ts'
import { type OfficeSetup, setupHandlers } from './setup/setup-routes.ts'
import { textHandlers } from './texts/routes.ts'
import { Texts } from './texts/texts.ts'
import { unfinishedWorkHandlers, unfinishedWorkTopics } from './unfinished-work.ts'

export interface OfficeOptions {
  /** The mailer of a notifier in the same process, which closes it. Default: the server creates its own. */
  readonly mailer?: Mailer | undefined
  /** If absent, the site's webhooks are unavailable. The server closes it. */
  readonly sitePoster?: SitePoster | undefined
  /**
   * Returns the client for after-sale queries, or `undefined` until it is ready. Absent if after-sale is off.
   */
  readonly orderDesk?: () => OrderDesk | undefined
  /** For a server whose after-sale services are off. */
  readonly readStoredSimulations?: ReadStoredSimulations
  /** The whole deployment is a demo, which every page says. */
  readonly isDemo?: boolean
  /** Absent if this server has no access to logs. */
  readonly searchLogs?: SearchLogs
  /** Absent if the office cannot change this server's settings. */
  readonly setup?: OfficeSetup
  /** Says why the last attempt to renew the certificate failed, if it did. */
  readonly readRenewalProblem?: () => string | undefined
  /** A member's stores, which reach the other members. Default: the folder or bucket of `config.pictures`. */
  readonly pictureStores?: PictureStores | undefined
  /** Measures the disk for the readiness check and for picture uploads. Default: the real disk. */
  readonly readFreeBytes?: ReadFreeBytes
}

/** The settings that can change while the server runs, and the checks of whether they work. */
export interface OfficeControls {
  checkReadiness(): Promise<Readiness>
  /** Follows a change of the `mailer` in the options. */
  changeMail(config: MailConfig, mailer: Mailer | undefined): void
  changeTexts(config: TextConfig): void
  changeRegistration(config: Pick<ServerConfig, 'registrationOpen'>): void
  /** Work in flight with the previous key is abandoned, as at a restart. */
  changeCards(config: Pick<ServerConfig, 'stripeKey' | 'stripeWebhookSecret'>): void
}

interface OfficeContext extends Engine, OfficeOptions {
  readonly orderDesk?: () => OrderDesk | undefined
  /** Undefined if no mail server is configured. Read this and `cards` for each request, because they can change. */
  mailer: Mailer | undefined
  /** Undefined without a Stripe key. */
  cards: Cards | undefined
  readonly hasMailer: Promise<void>
  readonly mailLinks: MailLinks
  readonly emailSignIn: EmailSignIn
  readonly warnings: AccountWarnings
  readonly texts: Texts
  readonly intents: Intents
  readonly notifications: Notifications | undefined
  readonly changePerson: ChangePerson
  readonly withParcel: WithParcel
}

/** Rules run in this order, and the marketplace's must come before billing's. */
export const officeFeatures = [
  people,
  sales,
  { routes: [], policy: () => salesLimitPolicy },
  marketplace,
  billing,
  mail,
  { routes: [textHandlers] },
  { routes: [(context: OfficeContext) => peopleHandlers(context, refuseRecordChange, markConsignors)] },
  { routes: [(context: OfficeContext) => platformHandlers(context, refuseRecordChange)] },
  { routes: [pictureHandlers, reportHandlers] },
  {
    routes: [setupHandlers, readinessHandlers],
    policy: (context: OfficeContext) => ({ meters: { setup: meterSetup(context) } }),
  },
  { routes: [unfinishedWorkHandlers], topics: unfinishedWorkTopics },
  { routes: [searchHandlers] },
  {
    routes: [
      ({ orderDesk, readStoredSimulations }: OfficeContext) =>
        afterSaleHandlers(orderDesk, readStoredSimulations),
    ],
    policy: ({ orderDesk }: OfficeContext) => ({ meters: { order: meterOrderMarks(orderDesk) } }),
    jobs: watchOrderServices,
  },
] as const satisfies readonly Feature<OfficeContext>[]

export function openOffice(engine: Engine, options: OfficeOptions): Office & OfficeControls {
  const { config, directCluster, faults, tokens } = engine
  const readOwnLook = () => readLook(directCluster, engine)
  const mailer =
    options.mailer ?? createMailer(config, { ...engine, dataFolder: config.dataDir, readLook: readOwnLook })
  const hash = (text: string): string => tokens.hashWithKey(text)
  // The webhook key comes first, because it stays the same when the token key is rotated.
  const mailLinks = new MailLinks(config, engine.readUrl, engine.webhookSecretOf ?? hash, hash)
  const intents = new Intents({ ...engine, cluster: directCluster, fault: faults.report })
  const openCards = (): Cards | undefined =>
    createCards({
      ...engine,
      cluster: engine.clusterFor('cards'),
      mailLinks,
      transfers: defineTransfers({ cluster: engine.cluster, intents }),
      nowMs: engine.readAuctionTime,
      fault: faults.report,
    })
  const texts = new Texts({ ...engine, mailLinks })
  let noteMailer = (): void => undefined
  const context: OfficeContext = {
    ...options,
    ...(engine as Omit<Engine, 'orderDesk'>),
    notifications: engine.notifications,
    mailer,
    cards: openCards(),
    hasMailer: new Promise((resolve) => {
      noteMailer = resolve
    }),
    mailLinks,
    texts,
    emailSignIn: new EmailSignIn({ ...engine, mailer, texts }),
    warnings: new AccountWarnings({
      ...engine,
      findMailer: () => context.mailer,
      allowNotice: (call, topic) => context.emailSignIn.limits.allowNotice(call, topic),
    }),
    intents,
    changePerson: (call, body) => profileHandlers(context).changeBuyer(call, body),
    withParcel: createParcelReader(options.orderDesk),
  }
  if (mailer !== undefined) noteMailer()
  const { jobs, ...features } = openFeatures<OfficeContext>(officeFeatures, context)
  const ownMailer = { stop: () => (options.mailer === undefined ? context.mailer?.close() : undefined) }

  function changeConfig(changed: Partial<ServerConfig>): void {
    Object.assign(config, changed)
    engine.settingsChanged()
  }

  return {
    ...features,
    jobs: [context.intents, ...jobs, ownMailer],
    mail: {
      ...createOutboxMail(context),
      writePushNote: (data) => writePushNote(directCluster, mailLinks, data),
      listPushCorrections: (outbox, entry, facts) =>
        (isMatchEntry(entry.kind) ? listMatchPushes : listPushCorrections)(mailLinks, outbox, entry, facts),
      watchers: [createListingWatcher(context), messageRecorder],
    },
    sessionRecords: {
      readMerges: (skip) => directCluster.read(reads.merges, { skip }),
      readEndedLinks: (afterMs) => directCluster.read(reads.endedLinks, { afterMs }),
    },
    auditDirectory,
    findStaffed: async (cluster, bookId) => (await cluster.read(reads.billingBook, { bookId })).book,
    async isIndependentSale(saleId) {
      const sale = await readListing(directCluster, saleId)
      return sale !== undefined && !isFullyTrusted(await readSellerStanding(directCluster, sale))
    },
    get buildPayUrl() {
      return context.cards && mailLinks.buildPayUrl
    },
    checkReadiness: createReadinessCheck(context),
    changeMail(changed, next) {
      changeConfig(changed)
      if (next === context.mailer) return
      context.mailer = next
      context.emailSignIn.changeMailer(next)
      noteMailer()
    },
    changeTexts: changeConfig,
    changeRegistration: changeConfig,
    changeCards(changed) {
      const isSameKey = changed.stripeKey === config.stripeKey
      changeConfig(changed)
      if (isSameKey) return
      context.cards?.link.close()
      context.cards = openCards()
      void context.cards?.reconciliation.run()
    },
  }
}
