/**
 * Finds invoices by their numbers, as people write them on a transfer.
 *
 * The books know an invoice only by its id. But a group's feed has one series after another, each in the order of its numbers, so a
 * binary search finds any of them. Source: docs/internals/spec.md SEARCH2.
 */
import { LRUCache } from 'lru-cache'
import { SharedRead } from '../../../lib/runtime/shared-read.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'

/** A probe of the feed reads more each time that it finds no invoice. */
const eventsPerRead = { first: 8, most: 512 }
/** A span of this many positions is read from its start. */
const shortSpan = 64

interface Issued {
  readonly position: number
  readonly series: string
  readonly sequence: number
  readonly invoiceId: string
}

/** The events of a group with after < position ≤ upTo. */
interface Span {
  readonly groupId: GroupId
  readonly after: number
  readonly upTo: number
}

interface Series {
  readonly name: string
  /** Resolves with the id of the invoice. */
  find(sequence: number): Promise<string | undefined>
}

interface GroupIndex {
  readonly timeline: number
  /** The first invoice of each series, up to the position `end`. */
  readonly firsts: readonly Issued[]
  readonly end: number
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
  /** An open search is repeated after every change. No number is issued twice, not even after a restore. */
  readonly #found = new LRUCache<string, string>({ max: 256 })
  readonly #update = new SharedRead(() =>
    Promise.all(this.#cluster.groups.map((one) => this.#listSeries(one))),
  )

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
    const all =
      practiceSale === undefined ? (await this.#update.ask()).flat() : [this.#describePractice(practiceSale)]

    async function findAll(listSequences: (series: string) => readonly number[]): Promise<string[]> {
      const ids: (string | undefined)[] = []
      for (const series of all.toSorted((one, other) => one.name.localeCompare(other.name)))
        for (const one of new Set(listSequences(series.name))) ids.push(await series.find(one))
      return ids.filter((id) => id !== undefined)
    }
    const quoted = await findAll((name) => readSequences(text, name))
    return { quoted, numbered: await findAll(() => (sequence ? [sequence] : [])) }
  }

  /** A practice sale counts by itself. */
  #describePractice(bookId: string): Series {
    return {
      name: 'PRACTICE',
      find: async (sequence) =>
        (await this.#cluster.read(reads.invoices, { bookId, after: sequence - 1, limit: 1 })).invoices[0]?.id,
    }
  }

  async #listSeries(groupId: GroupId): Promise<Series[]> {
    const { end, firsts } = await this.#follow(groupId)
    return firsts.map(({ position, series: name }) => ({
      name,
      find: async (sequence) => {
        const key = `${name} ${sequence}`
        if (this.#found.has(key)) return this.#found.get(key)

        const span = { groupId, after: position - 1, upTo: end }
        const found = await this.#findFirst(span, (one) => one.series !== name || one.sequence >= sequence)
        if (found?.series !== name || found.sequence !== sequence) return undefined
        this.#found.set(key, found.invoiceId)
        return found.invoiceId
      },
    }))
  }

  async #follow(groupId: GroupId): Promise<GroupIndex> {
    const head = await this.#cluster.read(reads.stream, { groupId, kind: 'sales', key: '', limit: 1 })
    const { end = 0, timeline = 0 } = head ?? {}
    // A position means nothing after a restore.
    const known = this.#groups.get(groupId)?.timeline === timeline ? this.#groups.get(groupId) : undefined
    const firsts = [...(known?.firsts ?? [])]

    // Only a restore starts another series.
    while (timeline > 0 || firsts.length === 0) {
      const last = firsts.at(-1)
      const span = { groupId, after: Math.max(known?.end ?? 0, last?.position ?? 0), upTo: end }
      const next = last
        ? await this.#findFirst(span, ({ series }) => series !== last.series)
        : (await this.#readSome(span))[0]
      if (next === undefined) break
      firsts.push(next)
    }

    const index = { timeline, firsts, end }
    this.#groups.set(groupId, index)
    return index
  }

  /** The first invoice for which `isReached` holds. It must hold for all later ones too. */
  async #findFirst(span: Span, isReached: (invoice: Issued) => boolean): Promise<Issued | undefined> {
    let { after, upTo } = span
    let first: Issued | undefined
    while (after < upTo) {
      const middle = upTo - after <= shortSpan ? after : Math.floor((after + upTo) / 2)
      const invoices = await this.#readSome({ groupId: span.groupId, after: middle, upTo })
      const reached = invoices.find(isReached)
      const earlier = invoices.findLast((one) => !isReached(one))
      if (reached && earlier) return reached

      first = reached ?? first
      if (earlier) after = earlier.position
      else upTo = middle
    }
    return first
  }

  /** The first few real invoices of a span. */
  async #readSome({ after, groupId, upTo }: Span): Promise<Issued[]> {
    const found: Issued[] = []
    let limit = eventsPerRead.first
    for (let from = after; found.length === 0 && from < upTo;) {
      const wanted = { groupId, after: from, types: ['invoice_issued'], limit }
      const { events, isEnd, next } = await this.#cluster.read(reads.billingFeed, wanted)
      for (const { event, position } of events)
        if (event.type === 'invoice_issued' && position <= upTo && !isPractice(event.bookId))
          found.push({ position, series: event.series, sequence: event.sequence, invoiceId: event.invoiceId })
      from = isEnd ? upTo : next
      limit = Math.min(4 * limit, eventsPerRead.most)
    }
    return found
  }
}
