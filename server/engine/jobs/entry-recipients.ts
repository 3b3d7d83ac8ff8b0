/**
 * Finds the recipients of an outbox entry's notification, and the webhooks at which each receives it.
 *
 * The office finds the recipients of e-mail (`OutboxMail` in publisher.ts). Source: docs/internals/spec.md PUBLISH.
 */

import { uniqBy } from 'es-toolkit'
import type { AuctionView as WireView } from '../../../protocol/auctions/auction-view.ts'
import {
  lineOf,
  matchingAuctionsMax,
  type NotificationKind,
  signerOf,
} from '../../../protocol/auctions/notifications.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type BuyerView, ClusterError, type OutboxEntry, reads } from '../../../state-cluster/engine.ts'
import { wireView } from '../frames/frames.ts'
import type { NotificationSink } from './notification-sink.ts'
import type { OutboxFacts } from './outbox-facts.ts'
import type { OutboxContext } from './published-entries.ts'

/** Recipients of one outbox entry that the publisher reads at a time. */
const recipientsPageMax = 256
/**
 * Bidders from other groups that the publisher remembers having reported to the first group. At the limit it forgets
 * them, and may report them again.
 */
const notedMax = 10_000

export type Recipient = Pick<BuyerView, 'id' | 'endpoint' | 'endpoints'>

/** The current views of the auctions that a message is about. */
export interface AuctionViews {
  readonly auction?: WireView
  readonly auctions?: readonly WireView[]
}

/** The recipients of one entry, and the views that their messages carry. */
interface Addressed {
  /** A long list is read page by page while it is iterated, which may reject with `ClusterError`. */
  readonly recipients: readonly Recipient[] | AsyncIterable<Recipient>
  readonly views: AuctionViews
}

const nobody: Addressed = { recipients: [], views: {} }

/** Where a message for a recipient goes. */
export interface Target {
  readonly endpoint?: string
  /**
   * The queue name of an additional webhook. Absent for the buyer's main webhook, or if the buyer has none.
   */
  readonly line?: string
  readonly signers?: readonly string[]
}

/**
 * Returns the webhooks that receive this kind of notification, or any kind. After a secret is rotated, the old
 * and the new one both sign for a while.
 */
export function listTargets(
  { endpoint, endpoints = [], id }: Recipient,
  kind: NotificationKind | undefined,
  nowMs: number,
): Target[] {
  const wanted = endpoints.filter(
    ({ isPaused, kinds }) => !isPaused && (kind === undefined || kinds.length === 0 || kinds.includes(kind)),
  )
  return [
    endpoint === undefined ? {} : { endpoint },
    ...wanted.map(({ formerUntilMs, id: endpointId, secret, url }) => ({
      endpoint: url,
      line: lineOf(id, endpointId),
      signers: (nowMs < formerUntilMs ? [secret, secret - 1] : [secret]).map((one) =>
        signerOf(id, endpointId, one),
      ),
    })),
  ]
}

/** Whether a program other than our notifier may read the sink, and so use a message that has no webhook. */
export function mayHaveOtherReaders(sink: NotificationSink): boolean {
  return !sink.webhooksOnly && !sink.isReadByNotifier
}

/** Whether buyers with a matching interest hear of this new auction. */
function isAnnounced({ id, tags }: WireView): boolean {
  return tags.length > 0 && !isPractice(id)
}

interface RecipientsContext extends Pick<OutboxContext, 'cluster' | 'groupId' | 'fault'> {
  readonly sink: NotificationSink
}

export class EntryRecipients {
  readonly #context: RecipientsContext
  readonly #noted = new Set<SubjectId>()

  constructor(context: RecipientsContext) {
    this.#context = context
  }

  /** `auction` is the current view of the entry's auction, if it names one. Rejects with `ClusterError`. */
  async find(
    { kind, recipient }: OutboxEntry,
    auction: WireView | undefined,
    facts: OutboxFacts,
  ): Promise<Addressed> {
    if (recipient === undefined)
      return auction === undefined
        ? nobody
        : { recipients: this.#listConcerned(kind, auction, facts), views: { auction } }

    const buyer = await facts.buyer(recipient)
    if (buyer !== undefined && auction !== undefined) this.#noteBidder(recipient)

    const auctions = kind === 'MATCHING_AUCTIONS' ? await this.#matching(buyer?.interests ?? []) : undefined
    if (auctions?.length === 0) return nobody
    return {
      recipients: [buyer ?? { id: recipient }],
      views: { ...(auction && { auction }), ...(auctions && { auctions }) },
    }
  }

  /** The recipients of an entry that names an auction, but no person. */
  #listConcerned(kind: OutboxEntry['kind'], auction: WireView, facts: OutboxFacts): Addressed['recipients'] {
    switch (kind) {
      case 'NEW_AUCTION':
        return isAnnounced(auction) ? this.#interested(auction.tags) : []
      case 'REVEAL_BID':
        // After the reveal phase, a bidder can no longer act on this notification.
        return auction.revealing === true ? this.#hiddenBidders(auction.id, facts) : []
      case 'END_OF_AUCTION': {
        // The lot was reopened, and a separate entry tells its bidders so.
        if (auction.winner === undefined) return []
        const winners = [auction.winner, ...(auction.allocations ?? []).map(({ bidder }) => bidder)]
        return this.#biddersBut(new Set(winners), auction.id, facts)
      }
      default:
        return this.#biddersBut(new Set(), auction.id, facts)
    }
  }

  /**
   * Tells the first group that a buyer has bid. Buyers are stored there, and it does not see bids in other
   * groups (BUYER6).
   */
  #noteBidder(buyerId: SubjectId): void {
    const { cluster, groupId, fault } = this.#context
    const [first] = cluster.groups
    if (first === undefined || first === groupId || this.#noted.has(buyerId)) return
    if (this.#noted.size >= notedMax) this.#noted.clear()
    this.#noted.add(buyerId)
    cluster.propose(first, { type: 'note_bidder', buyerId }).catch((error: unknown) => {
      this.#noted.delete(buyerId)
      if (!(error instanceof ClusterError)) fault(error, 'publisher')
    })
  }

  /** Open auctions with any of the tags, each once. */
  async #matching(interests: readonly string[]): Promise<readonly WireView[]> {
    const found = new Map<AuctionId, WireView>()
    for (const tag of interests) {
      const limit = matchingAuctionsMax - found.size
      if (limit === 0) break
      const page = await this.#context.cluster.read(reads.auctions, {
        status: 'open',
        tag,
        limit: matchingAuctionsMax,
      })
      // An auction in its reveal phase accepts no more bids.
      const biddable = page.auctions.filter(({ id, revealing }) => revealing !== true && !isPractice(id))
      for (const view of biddable.slice(0, limit)) found.set(view.id, wireView(view))
    }
    return [...found.values()]
  }

  /** Lists buyers with a matching interest. Those without a webhook are left out, unless other programs may read the queue. */
  async *#interested(tags: readonly string[]): AsyncGenerator<Recipient> {
    const { cluster, sink } = this.#context
    let after: SubjectId | undefined
    for (;;) {
      const query = { tags, ...(after !== undefined && { after }), limit: recipientsPageMax }
      const page: readonly BuyerView[] = mayHaveOtherReaders(sink)
        ? await cluster.read(reads.interestedBuyers, query)
        : await cluster.read(reads.interestedWebhooks, query)
      yield* page
      after = page.at(-1)?.id
      if (page.length < recipientsPageMax) return
    }
  }

  /** Yields the bidders who have not revealed their bid yet. */
  async *#hiddenBidders(auctionId: AuctionId, facts: OutboxFacts): AsyncGenerator<Recipient> {
    for (let after = 0; ;) {
      const page = await this.#context.cluster.read(reads.hiddenBidders, {
        auctionId,
        after,
        limit: recipientsPageMax,
      })
      yield* this.#buyersOf(
        page.map(({ id }) => id),
        facts,
      )
      after = page.at(-1)?.number ?? after
      if (page.length < recipientsPageMax) return
    }
  }

  /** All bidders except the winners, who are known by paddle, or by an alias that numbers them in order of first bid. */
  async *#biddersBut(
    winners: ReadonlySet<string | null | undefined>,
    auctionId: AuctionId,
    facts: OutboxFacts,
  ): AsyncGenerator<Recipient> {
    const paddles = [...winners].filter((name): name is string => name?.startsWith('paddle-') === true)
    const query = { auctionId, limit: recipientsPageMax, ...(paddles.length > 0 && { without: paddles }) }
    for (let after = 0; ; after += recipientsPageMax) {
      const page = await this.#context.cluster.read(reads.bidders, { after, ...query })
      const recipients = page.filter((_, index) => !winners.has(`bidder-${after + index + 1}`))
      yield* this.#buyersOf(recipients, facts)
      if (page.length < recipientsPageMax) return
    }
  }

  async *#buyersOf(ids: readonly SubjectId[], facts: OutboxFacts): AsyncGenerator<Recipient> {
    // The first group has not been told yet about a bidder who made only sealed bids.
    for (const id of ids) this.#noteBidder(id)
    const buyers = await Promise.all(ids.map(async (id) => (await facts.buyer(id)) ?? { id }))
    // The records of a merged person may each have bid.
    yield* uniqBy(buyers, ({ id }) => id)
  }
}
