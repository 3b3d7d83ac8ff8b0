/**
 * Where each topic's value comes from.
 *
 * Values are the responses of HTTP operations, run through the dispatcher, so a topic shows only what its listener could
 * request. Shared topics are read without a token. Source: docs/reference/spec.md ROOM3.
 */
import { createHash } from 'node:crypto'
import type { ProgressBody } from '../../../protocol/billing/giving.ts'
import type { CatalogueIndex } from '../../../protocol/browsing.ts'
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import type { OperationId } from '../../../protocol/operations/index.ts'
import { listRoles } from '../../../protocol/operations/operation.ts'
import type { SaleBody } from '../../../protocol/sale-answers.ts'
import type { TopicKind, TopicValues } from '../../../protocol/topics.ts'
import { type Cluster, ClusterError, reads } from '../../../state-cluster/engine.ts'
import { may } from '../access/policy.ts'
import { hasRole, type Identity } from '../auth/auth.ts'
import { newRequestId } from '../http/derived-ids.ts'
import type { Call, Route } from '../http/route.ts'

export interface Reading extends Pick<Call, 'buildPayUrl'> {
  readonly routes: ReadonlyMap<OperationId, Route>
  readonly cluster: Cluster
  readonly id: string
  readonly identity: Identity | undefined
  /** How often a record has named one of the topic's keys. */
  readonly changes: number
}

export interface Source<Value = unknown> {
  /** The time between reads, for changes that no key reports. */
  readonly everyMs?: number
  /** The shortest time between two values, if listeners respond to each with expensive reads. */
  readonly gapMs?: number
  /** Present for a private topic: the ids in billing and audit events that concern it. */
  readonly keys?: (id: string, subject: string) => readonly string[]
  /** Whether issuing or paying an invoice leaves the value as it is. */
  readonly ignoresCheckout?: true
  /** For a shared topic: the keys that concern it. */
  readonly sharedKeys?: readonly string[]
  /** Resolves with null if the thing does not exist for this reader. */
  read(reading: Reading): Promise<Value | null>
}

/** The key for an event that concerns a buyer without naming them. No id has a space. */
export const anyAccount = 'any account'

/** The key for an event that may add a sale or an auction to a list, or take one away. */
export const anyListing = 'any listing'

export const paddlesKey = (subject: string): string => `paddles ${subject}`
export const bidsKey = (subject: string): string => `bids ${subject}`

const countOwnChanges = async ({ changes, id, identity }: Reading): Promise<number | null> =>
  id === identity?.subject ? changes : null

async function run<Body>(
  operationId: OperationId,
  { buildPayUrl, cluster, id, identity, routes }: Reading,
): Promise<Body | null> {
  const route = routes.get(operationId) as Route
  const { allow, path } = route.operation
  if (allow !== undefined && !listRoles(route.operation)?.some((role) => hasRole(identity, role))) return null
  const request = {
    method: 'GET',
    path: path.replace(':id', id),
    query: '',
    peerAddress: '',
    header: () => '',
    has: () => false,
  }
  const call = { request, params: { id }, query: new URLSearchParams(), identity, address: '', cluster }
  const { body, status } = await route.handle({ ...call, buildPayUrl, requestId: newRequestId() }, '')
  if (status >= 500) throw new ClusterError('unavailable', `${operationId} responded with ${status}`)
  return status === 200 ? JSON.parse(body as string) : null
}

/** Private, because each member of staff sees only their own sales. */
const staffNotice = { everyMs: 10_000, keys: () => [] }

export const sources: { readonly [Kind in TopicKind]: Source<TopicValues[Kind]> } = {
  catalogue: {
    everyMs: 500,
    read: async (reading) => (await run<CatalogueIndex>('searchLots', reading))?.summary ?? null,
  },
  evening: { everyMs: 500, read: (reading) => run('showEvening', reading) },
  giving: { everyMs: 1_000, read: (reading) => run('showGiving', reading) },
  progress: { everyMs: 1_000, read: (reading) => run('showProgress', reading) },
  raised: {
    everyMs: 3_000,
    async read(reading) {
      const progress = await run<ProgressBody>('showProgress', reading)
      return progress && { raised: progress.raised }
    },
  },
  sale: {
    everyMs: 1_000,
    async read(reading) {
      const sale = await run<SaleBody>('showSale', reading)
      return sale && { version: sale.version, isPublished: !sale.unpublishedLots }
    },
  },
  watchers: { everyMs: 10_000, read: (reading) => run('countWatchers', reading) },
  paddle: { everyMs: 2_000, keys: (_, subject) => [subject], read: (reading) => run('showPaddle', reading) },
  invoice: {
    everyMs: 30_000,
    keys: (id, subject) => [id, subject],
    read: (reading) => run('getInvoice', reading),
  },
  customer: { everyMs: 10_000, keys: (id) => [id], read: (reading) => run('showCustomerAccount', reading) },
  account: { keys: (_, subject) => [subject, anyAccount], read: countOwnChanges },
  holdings: { keys: (_, subject) => [subject, anyAccount], ignoresCheckout: true, read: countOwnChanges },
  bids: { keys: (_, subject) => [bidsKey(subject)], read: countOwnChanges },
  paddles: { keys: (_, subject) => [paddlesKey(subject)], read: countOwnChanges },
  listings: { sharedKeys: [anyListing], gapMs: 15_000, read: async ({ changes }) => changes },
  recovery: {
    everyMs: 500,
    async read({ cluster, id }) {
      if (!isId(id)) return null
      // A sale and its lots are in one group.
      const groupId = cluster.groupOf(id as AuctionId)
      const { reconnectingUntilMs } = await cluster.read(reads.owners, { groupId })
      return reconnectingUntilMs === undefined ? null : { until: reconnectingUntilMs }
    },
  },
  incidents: { ...staffNotice, read: (reading) => run('listIncidents', reading) },
  unfinished: { ...staffNotice, read: (reading) => run('listUnfinishedWork', reading) },
  limits: { ...staffNotice, read: (reading) => run('listReachedLimits', reading) },
  problems: {
    ...staffNotice,
    async read(reading) {
      const body = await run<object>('listPaymentProblems', reading)
      return body && createHash('sha256').update(JSON.stringify(body)).digest('base64url')
    },
  },
  purchases: {
    keys: (id) => [id],
    async read({ changes, cluster, id, identity }) {
      const auction = isId(id) && (await cluster.read(reads.auction, { auctionId: id as AuctionId }))
      return auction && may(identity, 'money.read', auction) ? changes : null
    },
  },
  office: {
    everyMs: 2_000,
    keys: (id) => [id],
    gapMs: 3_000,
    async read(reading) {
      const sale = await run<SaleBody>('showSale', reading)
      // Only staff are told their permissions. A new paddle has no event.
      return sale?.permissions === undefined ? null : reading.changes + sale.paddles
    },
  },
}
