/** The values that a server pushes to the sockets that listen to them. Source: docs/reference/protocol.md, "Topics". */

import type { WaitReason } from '../auctions/recovery.ts'
import type { WatchersBody } from '../http/page-answers.ts'
import type { ReachedLimitsBody } from '../http/reached-limits.ts'
import type { CustomerAccountBody } from '../office/billing/customers.ts'
import type { GivingBody, ProgressBody } from '../office/billing/giving.ts'
import type { InvoiceBody } from '../office/billing/invoices.ts'
import type { EveningBody } from '../office/evening.ts'
import type { IncidentsBody, UnfinishedWorkBody } from '../operating/incidents.ts'
import type { CatalogueSummary } from '../sales/browsing.ts'
import type { PaddleBody } from '../sales/sale-answers.ts'

/** A topic is named `KIND/ID`. A number or a text only says that something has changed. */
export interface TopicValues {
  readonly catalogue: CatalogueSummary
  readonly evening: EveningBody
  readonly giving: GivingBody
  readonly progress: ProgressBody
  readonly raised: Pick<ProgressBody, 'raised'>
  readonly sale: { readonly version: number; readonly isPublished: boolean }
  readonly watchers: WatchersBody
  readonly paddle: PaddleBody
  readonly invoice: InvoiceBody
  readonly account: number
  readonly holdings: number
  /** Counts the public bids of the listener since it began to listen on this socket. */
  readonly bids: number
  readonly customer: CustomerAccountBody
  readonly paddles: number
  readonly office: number
  readonly purchases: number
  readonly listings: number
  readonly incidents: IncidentsBody
  readonly unfinished: UnfinishedWorkBody
  readonly limits: ReachedLimitsBody
  readonly problems: string
  /** Null unless lots stay open after a failure or an overload. While any optional field is present, `until` keeps moving. */
  readonly recovery: {
    readonly until: number
    readonly waitsFor?: WaitReason
    readonly awaitsVisitor?: true
    readonly awaitsMissing?: true
  }
}

export type TopicKind = keyof TopicValues
