/**
 * Reads the verified ledger history of an id from the newest entry backwards, as far as a viewer asks.
 *
 * Each group, and each related auction, is a source with its own cursor. An entry is listed only when no source can have a newer
 * one. Source: docs/internals/spec.md AUDIT3, AUDIT6.
 */
import type { AuditNames, LedgerBody } from '../../../protocol/ledger/answers.ts'
import { EntryVerifier } from '../../../protocol/ledger/entry.ts'
import type { TreeHead } from '../../../protocol/ledger/merkle.ts'
import { invalid } from '../../../protocol/ledger/primitives.ts'
import { callRoute } from '../api/call.ts'
import { type AuditLine, type AuditOptions, checkEntry, readSignedLedger } from './audit.ts'
import type { HouseHttp } from './http.ts'

/** The entries in one request, which is also what a viewer shows at a time. */
export const screenLines = 50

export interface AuditFilter {
  /** The names of audit events, separated by commas. */
  readonly acts?: string
  readonly person?: string
}

interface Source {
  readonly id: string
  readonly bidder: string | undefined
  readonly group: number
  readonly size: number
  readonly verifier: EntryVerifier
  /** The cursor of the next page, or `undefined` after the last. */
  before: number | undefined
  /** The entries that were read and are not listed yet, newest first. */
  readonly waiting: AuditLine[]
}

type Options = Pick<AuditOptions, 'crypto' | 'policy'> & { readonly filter?: AuditFilter }

export class NewestAudit {
  readonly ledger: LedgerBody
  /** The server's present names, by id. They are not proven. */
  readonly people = new Map<string, AuditNames['people'][number]>()
  readonly sales = new Map<string, AuditNames['sales'][number]>()
  /** Each act in English, by its name, or by its name and mark. */
  readonly actLines = new Map<string, string>()
  readonly #http: HouseHttp
  readonly #options: Options
  readonly #groups: readonly Pick<Source, 'size' | 'verifier'>[]
  readonly #sources = new Map<string, Source>()
  readonly #listed = new Map<string, AuditLine>()

  private constructor(http: HouseHttp, options: Options, ledger: LedgerBody, heads: readonly TreeHead[]) {
    this.#http = http
    this.#options = options
    this.ledger = ledger
    this.#groups = heads.map((head) => ({
      size: head.size,
      verifier: new EntryVerifier(options.crypto.sha256, head),
    }))
  }

  /** Rejects as `auditOf` does. */
  static async open(http: HouseHttp, id: string, options: Options): Promise<NewestAudit> {
    const { heads, ledger } = await readSignedLedger(http, options)
    const audit = new NewestAudit(http, options, ledger, heads)
    audit.#addSources(id, undefined)
    return audit
  }

  /** Newest first. */
  get lines(): readonly AuditLine[] {
    return [...this.#listed.values()].sort(this.#newestFirst)
  }

  get isWhole(): boolean {
    return [...this.#sources.values()].every(({ before, waiting }) => before === undefined && !waiting[0])
  }

  /** Reads until `count` entries are listed, none is left, or `goesOn` returns false. After a rejection, call it again. */
  async readUpTo(count: number, goesOn: (count: number) => boolean = () => true): Promise<void> {
    while (this.#listed.size < count) {
      let newest: Source | undefined

      // Reading a page can add sources, which this loop then visits too.
      for (const source of this.#sources.values()) {
        while (source.waiting.length === 0 && source.before !== undefined) {
          if (!goesOn(this.#listed.size)) return
          await this.#readPage(source, source.before)
        }
        const [line] = source.waiting
        const best = newest?.waiting[0]
        if (line !== undefined && (best === undefined || this.#newestFirst(line, best) < 0)) newest = source
      }

      const line = newest?.waiting.shift()
      if (line === undefined) return
      this.#listed.set(`${line.group}/${line.entry.index}`, line)
    }
  }

  /** One group's order is exact. Several groups have only their timestamps in common. */
  readonly #newestFirst = (one: AuditLine, other: AuditLine): number =>
    (this.#groups.length > 1 ? other.event.atMs - one.event.atMs : 0) ||
    other.group - one.group ||
    other.entry.index - one.entry.index

  #addSources(id: string, bidder: string | undefined): void {
    for (const [group, { size, verifier }] of this.#groups.entries()) {
      const key = `${group} ${id} ${bidder}`
      if (!this.#sources.has(key))
        this.#sources.set(key, { id, bidder, group, size, verifier, before: size, waiting: [] })
    }
  }

  async #readPage(source: Source, before: number): Promise<void> {
    const { bidder, group, id, size, verifier } = source
    const query = { ...this.#options.filter, size, before, bidder, limit: screenLines }
    const page = await callRoute(this.#http, 'GET /ledger/:group/audit/:id', { group, id, query })

    if (page.names === undefined) invalid('the response has no names')

    for (const person of page.names.people) this.people.set(person.id, person)
    for (const sale of page.names.sales) for (const one of sale.ids) this.sales.set(one, sale)
    for (const [act, line] of Object.entries(page.lines ?? {})) this.actLines.set(act, line)
    for (const related of page.related) this.#addSources(related.id, related.bidder)

    for (const entry of page.entries) source.waiting.push(checkEntry(verifier, group, entry))
    source.before = page.next
  }
}
