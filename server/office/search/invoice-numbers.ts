/**
 * Finds invoices by their numbers, as people write them on a transfer.
 *
 * The books know an invoice only by its id, so this index follows their feed. It starts with the first search, and
 * catches up before each later one. Source: docs/reference/spec.md SEARCH2.
 */
import { SharedRead } from '../../../lib/runtime/shared-read.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { findPracticeSale } from '../../../protocol/sales/practice.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'

interface Series {
  readonly name: string
  /** Each practice sale counts by itself. */
  readonly practiceSale: string | undefined
  /** By sequence. */
  readonly invoiceIds: string[]
}

interface GroupIndex {
  readonly timeline: number
  after: number
  readonly series: Map<string, Series>
}

const gap = '[^A-Z0-9]*'
/** Leading zeros may be grouped, or typed as the letter O. */
const sequencePattern = `${gap}(?:(?:NO|NR)${gap})?(?:[0O][ .]?)*([1-9]\\d{0,14})`

/** The sequences that follow the name of a series in a text, however both are spaced and punctuated. */
function readSequences(text: string, series: string): number[] {
  const name = [...series.replaceAll('-', '')].join(gap)
  const words = text
    .normalize('NFKC')
    .toUpperCase()
    .replace(/INVOICE|FACTURA/g, 'INV')
  return Array.from(words.matchAll(new RegExp(name + sequencePattern, 'g')), ([, digits]) => Number(digits))
}

export class InvoiceNumbers {
  readonly #cluster: Cluster
  readonly #groups = new Map<GroupId, GroupIndex>()
  readonly #update = new SharedRead(() => Promise.all(this.#cluster.groups.map((one) => this.#follow(one))))

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /**
   * The ids of the invoices that `text` quotes, whoever may see them, and of those with this `sequence` in any series.
   * Rejects with `ClusterError`.
   */
  async find(
    text: string,
    sequence: number | undefined,
    practiceSale: string | undefined,
  ): Promise<{ readonly quoted: string[]; readonly numbered: string[] }> {
    if (!/\d/.test(text)) return { quoted: [], numbered: [] }
    await this.#update.ask()
    const all = [...this.#groups.values()]
      .flatMap(({ series }) => [...series.values()])
      .filter((one) => one.practiceSale === practiceSale)
      .sort((one, other) => one.name.localeCompare(other.name))
    return {
      quoted: all.flatMap(({ invoiceIds, name }) =>
        readSequences(text, name).flatMap((one) => invoiceIds[one] ?? []),
      ),
      numbered: sequence === undefined ? [] : all.flatMap(({ invoiceIds }) => invoiceIds[sequence] ?? []),
    }
  }

  async #follow(groupId: GroupId): Promise<void> {
    for (;;) {
      const index = this.#groups.get(groupId)
      const wanted = { groupId, after: index?.after ?? 0, types: ['invoice_issued'], limit: pageLimitMax }
      const { events, isEnd, next, timeline } = await this.#cluster.read(reads.billingFeed, wanted)
      // A position means nothing after a restore.
      if (index?.timeline !== timeline) {
        this.#groups.set(groupId, { timeline, after: 0, series: new Map() })
        continue
      }
      for (const { event } of events) {
        if (event.type !== 'invoice_issued') continue
        const practiceSale = findPracticeSale(event.bookId)
        const key = practiceSale ?? event.series
        const series = index.series.get(key) ?? { name: event.series, practiceSale, invoiceIds: [] }
        series.invoiceIds[event.sequence] = event.invoiceId
        index.series.set(key, series)
      }
      index.after = next
      if (isEnd) return
      // Lets bids through, which an in-process read would not do by itself.
      await new Promise(setImmediate)
    }
  }
}
