/**
 * The public prices and the bidders of one sale's lots, shared by all readers of its figures.
 *
 * A lot's history is read once. Later reads fetch only the new events of the lots that have changed.
 * Source: docs/internals/spec.md FIGURES2.
 */
import { setImmediate } from 'node:timers/promises'
import { readPages } from '../../../../lib/runtime/read-pages.ts'
import { SharedRead } from '../../../../lib/runtime/shared-read.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import {
  type Cluster,
  type DatedAmount,
  type LotHistory,
  type LotShare,
  reads,
} from '../../../../state-cluster/index.ts'
import { drawTrend, listRises, type Trend } from './trend.ts'

const lotsPerRead = 50
/** Prices that are kept of one lot. */
const pricesMax = 64

export interface SaleFigures {
  readonly trend: Trend
  readonly bidderIds: readonly SubjectId[]
}

/** Keeps every other price of a list that is too long, with the first and the last. */
const thin = (prices: readonly DatedAmount[]): readonly DatedAmount[] =>
  prices.length <= pricesMax ? prices : prices.filter((_, at) => at % 2 === 0 || at === prices.length - 1)

export class SaleHistory {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #bookId: string
  readonly #readNowMs: () => number
  readonly #lots = new Map<AuctionId, LotHistory>()
  readonly #update = new SharedRead(() => this.#readFigures())
  /** The sale's links and merges, as they were when the lots' bidders were read. */
  #links = '[]'

  constructor(cluster: Pick<Cluster, 'read'>, bookId: string, readNowMs: () => number) {
    this.#cluster = cluster
    this.#bookId = bookId
    this.#readNowMs = readNowMs
  }

  /** Rejects with `ClusterError`. */
  read(): Promise<SaleFigures> {
    return this.#update.ask()
  }

  async #readFigures(): Promise<SaleFigures> {
    const bookId = this.#bookId
    const lotPages = await readPages((after?: string) =>
      this.#cluster.read(reads.lotShares, { bookId, ...(after && { after }) }),
    )
    const pledgePages = await readPages((after?: number) =>
      this.#cluster.read(reads.pledgeShares, { bookId, ...(after && { after }) }),
    )
    const shares = ([] as LotShare[]).concat(...lotPages.map((page) => page.shares))
    await this.#catchUp(shares, JSON.stringify(lotPages[0]?.links ?? []))

    const nowMs = this.#readNowMs()
    // This runs after every bid, and `flatMap` over thousands of lots costs several times as much as a loop.
    const rises: DatedAmount[] = []
    const bidderIds = new Set<SubjectId>()
    for (const share of shares) {
      const history = this.#lots.get(share.id)
      rises.push(...listRises(share, history?.prices ?? [], nowMs))
      for (const id of history?.bidderIds ?? []) bidderIds.add(id)
    }
    for (const page of pledgePages) rises.push(...page.shares.filter(({ amount }) => amount > 0))
    return { trend: drawTrend(rises), bidderIds: [...bidderIds] }
  }

  async #catchUp(shares: readonly LotShare[], links: string): Promise<void> {
    // A link or a merge changes who has bid, without an event of the lot.
    const hasNewLinks = links !== this.#links
    const outdated: { readonly id: AuctionId; readonly afterSeq: number }[] = []
    for (const { id, seq } of shares) {
      // A restore can shorten a lot's history.
      if (seq !== undefined && seq < (this.#lots.get(id)?.seq ?? 0)) this.#lots.delete(id)
      const known = this.#lots.get(id)
      const isCurrent = seq === undefined ? known?.hasEnded : seq === known?.seq
      if (!isCurrent || hasNewLinks) outdated.push({ id, afterSeq: known?.seq ?? 0 })
    }

    for (let done = 0; done < outdated.length;) {
      const lots = outdated.slice(done, done + lotsPerRead)
      const page = await this.#cluster.read(reads.lotHistories, { bookId: this.#bookId, lots })
      for (const history of page.histories) {
        const prices = thin([...(this.#lots.get(history.id)?.prices ?? []), ...history.prices])
        this.#lots.set(history.id, { ...history, prices })
      }
      done += page.examined
      // Lets bids through, which an in-process read would not do by itself.
      await setImmediate()
    }
    this.#links = links
  }
}
