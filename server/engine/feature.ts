/** What a feature adds to a server, what the engine offers it, and the little that the engine asks of the office. */

import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { AuctionId, SaleId } from '../../protocol/ids.ts'
import type { OperationId } from '../../protocol/operations/index.ts'
import type { Cluster } from '../../state-cluster/engine.ts'
import type { FeatureWatch } from './access/features.ts'
import type { FindStaffed } from './access/policy.ts'
import type { Policy } from './access/rules.ts'
import type { Arrivals } from './arrivals.ts'
import type { Identity, Tokens } from './auth/auth.ts'
import type { ClientLimits } from './auth/client-limits.ts'
import type { SessionRecords } from './auth/ended-tokens.ts'
import type { Catalogues } from './catalogue/catalogues.ts'
import type { Faults } from './faults.ts'
import type { Call, Handlers, Route } from './http/route.ts'
import type { OutboxMail } from './jobs/publisher.ts'
import type { AuditDirectory } from './ledger/newest-events.ts'
import type { Prover } from './ledger/prover.ts'
import type { Backlog } from './limits/backlog.ts'
import type { ExportPace } from './limits/export-pace.ts'
import type { ServerMetrics } from './metrics.ts'
import type { EngineOptions } from './server-options.ts'
import type { TopicSet } from './topics/topic-set.ts'

export interface Feature<Context> {
  /** Each function creates the handlers of some operations. */
  readonly routes: readonly ((context: Context) => Partial<Handlers>)[]
  /** Guards of the feature's resources, and rules of its operations. Rules run in the order of the features. */
  policy?(context: Context): Policy
  jobs?(context: Context): readonly Job[]
  readonly topics?: TopicSet
}

/** A background job. It starts once the port is open, and stops after the last request. */
export interface Job {
  start?(): void
  stop?(): void | Promise<void>
}

/** The operations that a list of features handles. */
export type HandledBy<Features extends readonly Feature<never>[]> = KeysOf<
  ReturnType<Features[number]['routes'][number]>
>

/** The topics that a list of features serves. */
export type ServedBy<Features extends readonly Feature<never>[]> = KeysOf<
  Extract<Features[number], { readonly topics: TopicSet }>['topics']['sources']
>

type KeysOf<Union> = Union extends unknown ? keyof Union : never

/** Features that have been given their context. */
export interface OpenFeatures {
  readonly handlers: Partial<Handlers>
  readonly policies: readonly Policy[]
  readonly jobs: readonly Job[]
  readonly topics: readonly TopicSet[]
}

export function openFeatures<Context>(features: readonly Feature<Context>[], context: Context): OpenFeatures {
  return {
    handlers: Object.assign({}, ...features.flatMap(({ routes }) => routes.map((create) => create(context)))),
    policies: features.flatMap((feature) => feature.policy?.(context) ?? []),
    jobs: features.flatMap((feature) => feature.jobs?.(context) ?? []),
    topics: features.flatMap(({ topics }) => topics ?? []),
  }
}

/** The office, as the engine sees it. */
export interface Office extends OpenFeatures {
  readonly mail?: OutboxMail
  readonly buildPayUrl?: Call['buildPayUrl']
  readonly sessionRecords?: SessionRecords
  readonly findStaffed?: FindStaffed | undefined
  readonly auditDirectory?: AuditDirectory | undefined
  /** Rejects with `ClusterError`. If absent, every sale is the house's. */
  readonly isIndependentSale?: (saleId: SaleId) => Promise<boolean>
}

/** The engine's running parts, for handlers and jobs. */
export interface Engine extends Omit<EngineOptions, 'metrics'> {
  /** Its reads share their time with those of clients. */
  readonly cluster: Cluster
  /** For background jobs, whose reads do not wait behind those of clients. */
  readonly directCluster: Cluster
  /** A handle whose reads get the share of one client. */
  readonly clusterFor: (client: string) => Cluster
  readonly tokens: Tokens
  readonly clientLimits: ClientLimits
  readonly catalogues: Catalogues
  readonly backlog: Backlog
  readonly keyedCancels: FeatureWatch
  readonly arrivals: Arrivals
  readonly exportPace: ExportPace
  readonly prover: Prover
  readonly faults: Faults
  readonly registry: Metrics
  readonly metrics: ServerMetrics
  /** Aborts when this server gives up its auctions. */
  readonly released: AbortSignal
  /** Where this server listens. Call it only once the port is open. */
  readonly readUrl: () => string
  /** For an operation that includes another, with that one's rules of access. Call it only while handling a request. */
  readonly findRoute: (id: OperationId) => Route
  /** Cluster time, which is what clients are told. */
  readonly readAuctionTime: () => number
  readonly isDraining: () => boolean
  readonly isCutOff: () => boolean
  /** Counts a session without a socket as a client of this server for a while. */
  readonly notePollingClient: (identity: Identity) => void
  /** Brings all live reads up to date with this server's settings. */
  readonly settingsChanged: () => void
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
  /** Returns a function that says whether the HTTP writes that are in flight now have finished. */
  readonly watchWrites: () => () => boolean
  /** Counts the sockets that watch an auction, on all servers. */
  readonly watchersOf: (auctionId: AuctionId) => Promise<number>
  /** Tells a bidder's sockets on this server that an HTTP request has placed or removed a bid of theirs. */
  readonly bidChanged: (subject: string, auctionId: AuctionId) => void
  /** The same, for a hidden bid that staff have entered by paddle number. */
  readonly paddleBidChanged: (saleId: SaleId, paddle: number) => void
  /** Tells the conductor of a deadline that may be earlier than the ones it knows. */
  readonly dueAt: (auctionId: AuctionId, atMs: number) => void
}

/** The context of the engine's own features. */
export type EngineWithOffice = Engine & Pick<Office, 'auditDirectory' | 'findStaffed'>
