/** HTTP handlers of a marketplace. Source: docs/internals/spec.md SELLER1 to SELLER4. */

import { xor } from 'es-toolkit'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { isId, type SubjectId } from '../../../protocol/ids.ts'
import type { StatementBody } from '../../../protocol/office/billing/consignors.ts'
import type {
  MoneyEvent,
  MoneyEventsBody,
  SellersBody,
  SiteEvent,
  SiteWebhookBody,
} from '../../../protocol/office/billing/marketplace.ts'
import { platformId, siteWebhooksMax } from '../../../protocol/office/billing/marketplace-terms.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type Place, writeCursor } from '../../../protocol/socket/streams.ts'
import { type Cluster, type Consignor, isOfferKind, type Reply, reads } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import { findStanding, may } from '../../engine/access/policy.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf, invalid } from '../../engine/http/call-parts.ts'
import { derive } from '../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import { cursorUnknown, endOf, placesOf, type Stream } from '../../engine/streams/stream-pages.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readBookIdsOf } from '../billing/find-book.ts'
import type { Issuer } from '../billing/issue-invoices.ts'
import { readStatement } from '../billing/statements.ts'
import { compareNames, readConsignors, readRegister } from '../directory/consignor-register.ts'
import { readPersonBooks, readRecentRows } from '../directory/person-books.ts'
import type { ResolvedPerson } from '../directory/resolved-person.ts'
import { isVouched } from '../directory/seller-standings.ts'
import { readSellerEntries } from './entries.ts'
import { readMoneyPage } from './money-events.ts'
import { readFee, saveFee, saveSeller } from './sellers.ts'
import { listStuckEvents, skipEvent } from './site-backlog.ts'
import { alignLotFeeds, readSiteWebhooks, type SiteWebhook } from './site-events.ts'
import type { SitePoster } from './site-webhooks.ts'
import { endGuestLinks, reviewSellers } from './vouching.ts'

const booksPerPage = 25
const recheckMs = 500
/** Each delivery changes a webhook's record too, so a change of its kinds can lose a race. */
const saveAttempts = 10

interface Context extends Pick<Issuer, 'config'> {
  readonly clock: Clock
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
  readonly sitePoster?: SitePoster | undefined
}

/** Every stream that spans all groups has the same positions. */
const spanGroups = ({ groups }: Cluster): Stream => ({ kind: 'sales', key: '', groups })

function describeWebhook(webhook: SiteWebhook): SiteWebhookBody {
  const { failures, id, kinds, url } = webhook
  const stuck = listStuckEvents(webhook)
  const lastError = webhook.lastError ?? stuck.at(-1)?.lastError
  return {
    id,
    url,
    ...(kinds && { kinds: [...kinds] as SiteEvent['kind'][] }),
    // A monitor that watches this count must also notice an event that fails while others get through.
    failures: Math.max(failures, ...stuck.map((one) => one.failures)),
    ...(lastError && { lastError }),
    ...(stuck.length > 0 && { stuck }),
  }
}

async function change(save: () => Promise<Reply>, body: object): Promise<HttpAnswer> {
  const reply = await save()
  return reply.ok ? jsonAnswer(200, body) : rejectionAnswer(reply)
}

export function marketplaceHandlers(context: Context) {
  const listSiteWebhooks = async ({ cluster }: Call) =>
    jsonAnswer(200, { webhooks: (await readSiteWebhooks(cluster)).map(describeWebhook) })
  return {
    showPlatformFee: async ({ cluster }) => jsonAnswer(200, { fee: await readFee(cluster) }),
    setPlatformFee: (call, { fee }) => change(() => saveFee(call.cluster, fee), { fee }),
    listSellers,
    async saveSeller(call, { subject: id, ...changes }) {
      const { cluster } = call
      if (id === platformId) return invalid('this subject is reserved')
      const reply = await saveSeller(cluster, id, changes)
      if (!reply.ok) return rejectionAnswer(reply)
      if (changes.vouched === false) {
        await endGuestLinks(call, id)
        await context.revoked()
      }

      const [saved] = (await readConsignors(cluster, [id])).map(describeSeller)
      return jsonAnswer(200, saved ?? { id, name: changes.name })
    },
    listSellerStatements,
    readMoneyEvents: (call) => readMoneyEvents(context, call),
    listSiteWebhooks,
    addSiteWebhook: (call, body) => addWebhook(context, call, body),
    async removeSiteWebhook(call) {
      const { cluster, params } = call
      const webhook = (await readSiteWebhooks(cluster)).find(({ id }) => id === params['webhookId'])
      if (webhook)
        await cluster.propose(firstGroup(cluster), { type: 'save_site_webhook', webhook, isRemoved: true })
      await alignLotFeeds(cluster)
      return listSiteWebhooks(call)
    },
  } satisfies Partial<Handlers>
}

function describeSeller(entry: Consignor): SellersBody['sellers'][number] {
  const {
    id,
    names: [name = id],
  } = entry
  return { id, name, ...(isVouched(entry) && { vouched: true }) }
}

async function listSellers(call: Call<HttpQueryOf<'sellers'>>): Promise<HttpAnswer> {
  const { cluster, identity, query } = call
  const register = await (may(identity, 'statements.read')
    ? readRegister(cluster)
    : readConsignors(cluster, [subjectOf(identityOf(call))]))
  const sellers = register
    .filter(({ id, inMarketplace }) => inMarketplace && id !== platformId)
    .map(describeSeller)
    .sort(compareNames)

  const wantsEntries = query.entries !== undefined && may(identity, 'deployment.read')
  const wantsReview = query.review !== undefined && may(identity, 'deployment.read')
  return jsonAnswer(200, {
    sellers,
    ...(findStanding(identity) === 'independent' && { isIndependent: true }),
    ...(wantsEntries && { entries: await readSellerEntries(cluster, register) }),
    ...(wantsReview && { review: await reviewSellers(cluster, register) }),
  } satisfies SellersBody)
}

async function listSellerStatements(
  call: Call<HttpQueryOf<'sellerStatements'>>,
  _: unknown,
  seller: ResolvedPerson,
): Promise<HttpAnswer> {
  const { cluster, params, query } = call
  const sellerId = params['subject'] as SubjectId
  if (!isId(sellerId)) return problemAnswer('not_found')

  async function listIn(bookId: string): Promise<StatementBody[]> {
    const { book } = await cluster.read(reads.billingBook, { bookId })
    if (!book?.isMarketplace || book.sellerId !== sellerId || isPractice(bookId)) return []
    const statement = await readStatement(cluster, book, sellerId, identityOf(call))
    return statement ? [statement] : []
  }

  if (query.recent !== undefined) {
    const books = await readPersonBooks(cluster, seller)
    const { omittedUntilMs, rows } = await readRecentRows(books, query.recent, ({ bookId }) => listIn(bookId))
    return jsonAnswer(200, { statements: rows, ...(omittedUntilMs !== undefined && { hasEarlier: true }) })
  }

  const bookIds = (await readBookIdsOf(cluster, seller)).filter((id) => !isPractice(id))
  const next = query.after + booksPerPage
  const statements: StatementBody[] = []
  for (const bookId of bookIds.slice(query.after, next)) statements.push(...(await listIn(bookId)))
  return jsonAnswer(200, { statements, ...(next < bookIds.length && { next }) })
}

async function readMoneyEvents(
  { clock, config }: Context,
  call: Call<HttpQueryOf<'moneyEvents'>>,
): Promise<HttpAnswer> {
  const { cluster, identity, query } = call
  const only = may(identity, 'money.read') ? undefined : subjectOf(identityOf(call))
  const untilMs = clock.monotonicMs() + query.waitMs
  const places = placesOf(spanGroups(cluster), query.after)?.slice()
  const unknown = problemAnswer('cursor_unknown', { detail: cursorUnknown })
  if (places === undefined) return unknown
  for (;;) {
    const events: MoneyEvent[] = []
    let isEnd = true
    for (const [at, groupId] of cluster.groups.entries()) {
      const { position, timeline } = places[at] as Place
      const page = await readMoneyPage({ cluster, config }, groupId, position, only)
      if (position > 0 && page.place.timeline !== timeline) return unknown
      events.push(...page.events.map(({ event }) => event))
      places[at] = page.place
      isEnd &&= page.isEnd
    }
    const leftMs = untilMs - clock.monotonicMs()
    if (events.length > 0 || !isEnd || leftMs <= 0)
      return jsonAnswer(200, { events, next: writeCursor(places), isEnd } satisfies MoneyEventsBody)
    await sleep(clock, Math.min(leftMs, recheckMs))
  }
}

async function addWebhook(
  { sitePoster }: Context,
  call: Call,
  { skip, ...wanted }: HttpBodyOf<'addSiteWebhook'>,
): Promise<HttpAnswer> {
  const { cluster } = call
  if (sitePoster === undefined) return problemAnswer('not_found', { detail: 'this server sends no webhooks' })
  const fault = sitePoster.findFault(wanted.url)
  if (fault !== undefined) return invalid(`url cannot be used: ${fault}`)

  const newPart = skip === undefined ? wanted.kinds?.find(isOfferKind) : 'skip'
  if (newPart !== undefined && !(await isFeatureOn(cluster, 'site_backends')))
    return problemAnswer('terms_invalid', {
      detail: `${newPart} is not available until the upgrade is finished`,
    })

  const refusal = skip === undefined ? undefined : await skipStuckEvent(cluster, wanted.url, skip)
  if (refusal !== undefined) return refusal

  for (let attempt = 0; attempt < saveAttempts; attempt++) {
    // A site may add its webhook at every start, and must not get each event several times.
    const known = (await readSiteWebhooks(cluster)).find(({ url }) => url === wanted.url)
    // The office adds an address without kinds, also just to show its secret.
    const isUnchanged = wanted.kinds === undefined || xor(known?.kinds ?? [], wanted.kinds).length === 0
    if (known !== undefined && isUnchanged) {
      await alignLotFeeds(cluster)
      return jsonAnswer(201, { ...describeWebhook(known), secret: sitePoster.deriveSecret(known.id) })
    }

    const old = known ?? (await createWebhook(call, wanted.url))
    const webhook = { ...old, ...wanted, version: old.version + 1 }
    const reply = await cluster.propose(firstGroup(cluster), { type: 'save_site_webhook', webhook })
    if (!reply.ok && reply.code !== 'state_changed')
      return rejectionAnswer(reply, {
        details: { limit_exceeded: `a site can have ${siteWebhooksMax} webhooks` },
      })
  }
  return refuseBusyWebhook()
}

const refuseBusyWebhook = (): HttpAnswer =>
  problemAnswer('overloaded', { detail: 'another request is changing this webhook: try again' })

/** Resolves with the response that refuses it, if any. */
async function skipStuckEvent(
  cluster: Cluster,
  url: string,
  eventId: string,
): Promise<HttpAnswer | undefined> {
  for (let attempt = 0; attempt < saveAttempts; attempt++) {
    const known = (await readSiteWebhooks(cluster)).find((one) => one.url === url)
    const skipped = known && skipEvent(known, eventId)
    if (skipped === undefined)
      return problemAnswer('not_found', {
        detail: 'this event is not stuck at this address, or not any more: see GET /marketplace/webhooks',
      })

    const webhook = { ...skipped, version: skipped.version + 1 }
    const reply = await cluster.propose(firstGroup(cluster), { type: 'save_site_webhook', webhook })
    if (reply.ok) return undefined
    if (reply.code !== 'state_changed') return rejectionAnswer(reply)
  }
  return refuseBusyWebhook()
}

/** The webhook starts after the latest event of each group. */
async function createWebhook({ cluster, requestId }: Call, url: string): Promise<SiteWebhook> {
  const positions = (await endOf(cluster, spanGroups(cluster))).map(({ position }) => position)
  const id = derive('site webhook', url, requestId)
  return { id, url, version: 0, positions, notBeforeMs: 0, failures: 0 }
}
