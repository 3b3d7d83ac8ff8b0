/**
 * Fetches the verified ledger history of an id, and exports a buyer's data.
 *
 * A line counts as proven only after this client has checked its proof against a cosigned checkpoint. A line
 * that fails the check is kept and marked. Source: docs/internals/spec.md AUDIT1, AUDIT3.
 */
import type { AuditBody, LedgerBody } from '../../../protocol/ledger/answers.ts'
import { BundleWriter, bundleHeader } from '../../../protocol/ledger/bundle.ts'
import { readPolicy, verifyCheckpoint } from '../../../protocol/ledger/checkpoint.ts'
import { type Entry, EntryVerifier, type OpenedEntry, openEntry } from '../../../protocol/ledger/entry.ts'
import type { TreeHead } from '../../../protocol/ledger/merkle.ts'
import { type Primitives, ProofError, type Sha256 } from '../../../protocol/ledger/primitives.ts'
import { callRoute } from '../api/call.ts'
import type { HouseHttp } from './http.ts'

const pageEntries = 200
/** Few lots have more events, so most take one request. */
const auditPageEntries = 500

export interface AuditLine extends OpenedEntry {
  readonly group: number
  readonly entry: Entry
  /** Why verification failed. Absent if the line is proven. */
  readonly fault?: string
}

export interface Audit {
  readonly ledger: LedgerBody
  /** In journal order. With several groups, sorted by timestamp. */
  readonly lines: readonly AuditLine[]
  /** False if `goesOn` stopped the audit early. */
  readonly isWhole: boolean
}

export interface AuditOptions {
  readonly crypto: Primitives
  /**
   * The trusted keys. Default: the keys that the server reports, which detects corruption but not a dishonest
   * server.
   */
  readonly policy?: string | undefined
  /** Called after each page with the number of lines so far. Return false to stop. */
  readonly goesOn?: (count: number) => boolean
}

export interface SignedLedger {
  readonly ledger: LedgerBody
  /** The verified checkpoint of each group. */
  readonly heads: readonly TreeHead[]
}

/** Entries whose proofs nobody has checked yet. */
export interface AuditPage {
  readonly group: number
  readonly entries: readonly Entry[]
}

/**
 * Rejects with `ProofError` if a checkpoint's signatures do not satisfy the policy, or with the errors of
 * `HouseHttp`.
 */
export async function readSignedLedger(
  http: HouseHttp,
  { crypto, policy: trusted }: Pick<AuditOptions, 'crypto' | 'policy'>,
): Promise<SignedLedger> {
  const ledger = await callRoute(http, 'GET /ledger')
  const policy = readPolicy(crypto.sha256, trusted ?? ledger.policy)
  const heads = await Promise.all(
    ledger.groups.map(({ checkpoint }) => verifyCheckpoint(crypto, policy, checkpoint)),
  )
  return { ledger, heads }
}

/** Yields the entries of an id and of its related ids. An entry can be on several pages. */
export async function* readAuditPages(
  http: HouseHttp,
  id: string,
  heads: readonly TreeHead[],
): AsyncGenerator<AuditPage> {
  // Related ids are added to this map during the loop, so they are visited too.
  const wanted = new Map<string, string | undefined>([[id, undefined]])
  for (const [name, bidder] of wanted)
    for (const [group, head] of heads.entries())
      for (let after: number | undefined = 0; after !== undefined;) {
        const query = { size: head.size, after, bidder, limit: auditPageEntries }
        const page: AuditBody = await callRoute(http, 'GET /ledger/:group/audit/:id', {
          group,
          id: name,
          query,
        })
        yield { group, entries: page.entries }
        for (const one of page.related) wanted.set(one.id, one.bidder)
        after = page.next
      }
}

/** Rejects like `readSignedLedger`. */
export async function auditOf(http: HouseHttp, id: string, options: AuditOptions): Promise<Audit> {
  const { crypto, goesOn = () => true } = options
  const { heads, ledger } = await readSignedLedger(http, options)
  const verifiers = heads.map((head) => new EntryVerifier(crypto.sha256, head))
  const lines = new Map<string, AuditLine>()
  const ended = (isWhole: boolean): Audit => ({
    ledger,
    isWhole,
    lines: [...lines.values()].sort(heads.length > 1 ? byStamp : byPlace),
  })
  for await (const { entries, group } of readAuditPages(http, id, heads)) {
    for (const entry of entries)
      lines.set(`${group}/${entry.index}`, checkEntry(verifiers[group] as EntryVerifier, group, entry))
    if (!goesOn(lines.size)) return ended(false)
  }
  return ended(true)
}

const byPlace = (a: AuditLine, b: AuditLine): number => a.group - b.group || a.entry.index - b.entry.index
const byStamp = (a: AuditLine, b: AuditLine): number => a.event.atMs - b.event.atMs || byPlace(a, b)

export function checkEntry(verifier: EntryVerifier, group: number, entry: Entry): AuditLine {
  try {
    return { group, entry, ...verifier.verify(entry) }
  } catch (error) {
    if (!(error instanceof ProofError)) throw error
    const opened = openEntry(verifier.sha256, { leaf: entry.leaf, secrets: [] })
    return { group, entry, ...opened, fault: error.message }
  }
}

/** Yields the proof bundle that `martillo verify` reads, one newline-terminated line at a time. */
export function* bundleOf(sha256: Sha256, { ledger, lines }: Audit): Generator<string> {
  const writer = new BundleWriter(sha256)
  yield `${bundleHeader}\n`
  for (const { checkpoint, group } of ledger.groups) {
    const own = lines.filter((line) => line.group === group).sort(byPlace)
    if (own.length > 0) yield `${writer.checkpoint(checkpoint)}\n`
    for (const { entry } of own) yield `${writer.entry(entry)}\n`
  }
  yield `${writer.end()}\n`
}

/**
 * Fetches everything stored about a buyer, including all private events. Rejects with the errors of
 * `HouseHttp`.
 */
export async function buyerDataOf(http: HouseHttp, id: string) {
  const buyer = await callRoute(http, 'GET /buyers/:id/export', { id })
  const events: unknown[] = []
  for (let after = '0'; ;) {
    const page = await http.stream(`account/${buyer.id}`, { after, limit: pageEntries })
    events.push(...page.events)
    if (page.events.length < pageEntries) return { ...buyer, events }
    after = page.next
  }
}
