/** Puts audit events into words, with the names that the server has looked up. Source: docs/internals/spec.md AUDIT6. */
import type { AuctionId } from '../../../../protocol/ids.ts'
import { maskSubject } from '../../../../protocol/ledger/masked-subjects.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { AuditLine } from '../../../core/http/audit.ts'
import type { NewestAudit } from '../../../core/http/newest-audit.ts'
import { organisation } from '../../base/organisation.ts'
import { t, translated } from '../../base/text.ts'
import { nameEvent } from '../../proofs/entry-words.ts'
import { type AmountChange, describeAmount, describeFields } from '../jobs/change-words.ts'
import { describeJobs } from '../jobs/words.ts'

export type AuditWords = Pick<NewestAudit, 'actLines' | 'people' | 'sales'>

/** One entry, followed by any entries that add amounts to it. */
export type AuditRow = readonly [AuditLine, ...AuditLine[]]

interface Act {
  readonly act: string
  readonly actor?: string
  readonly request?: string
  readonly object?: string
  readonly home?: string
  readonly person?: string
  readonly reason?: string
  readonly fields?: readonly string[]
  readonly amounts?: readonly AmountChange[]
}

/** `lines` are newest first, so amounts come before their act. Amounts whose act is not listed have a row of their own. */
export function joinAmounts(lines: readonly AuditLine[]): AuditRow[] {
  const rows: [AuditLine, ...AuditLine[]][] = []
  const byRequest = new Map<string, AuditLine[]>()

  for (const line of [...lines].reverse()) {
    const { act, actor, request } = line.event
    const key = `${actor} ${request}`
    const owner = act === 'note_amounts' ? byRequest.get(key) : undefined
    if (owner !== undefined) {
      owner.push(line)
      continue
    }

    const row: [AuditLine] = [line]
    rows.push(row)
    if (act !== undefined && request !== undefined) byRequest.set(key, row)
  }
  return rows.reverse()
}

export function namePerson({ people }: AuditWords, id: string): string | undefined {
  const { isErased, name } = people.get(id) ?? {}
  if (id === 'operator') return t`Operator`
  return isErased ? t`Details erased` : name
}

export interface ActSummary {
  readonly title: string
  readonly actor: string | undefined
  /** The person whom the act concerns. */
  readonly person: string | undefined
  /** The sale, lot or paddle. */
  readonly records: string
  readonly details: readonly string[]
}

export function summariseAct(words: AuditWords, row: AuditRow): ActSummary {
  const acts = row.map(({ event }) => event as unknown as Act)
  const {
    act,
    actor,
    fields = [],
    home,
    object = '',
    person,
    reason,
  }: Act = Object.assign({}, ...acts.reverse())
  const amounts = acts.flatMap((one) => one.amounts ?? [])

  // An act on a paddle has the object `SALE/NUMBER`.
  const [objectId = '', paddle] = object.split('/')
  const sale = words.sales.get(home ?? objectId)
  const isOnPerson = words.people.has(object) || maskSubject(object) !== object

  const [mark, ...markedLots] = fields
  const markLine = words.actLines.get(`${act} ${mark}`)
  const line = markLine ?? words.actLines.get(act)
  const lot = markLine ? markedLots.join(', ') : sale && lotOfId(objectId as AuctionId)?.number
  const records = [sale?.title, lot && t`Lot ${lot}`, paddle && t`Paddle ${paddle}`]
    .filter(Boolean)
    .join(', ')

  const currency = sale?.currency ?? organisation.value?.currency ?? 'USD'
  const changes = act === 'set_sale_staff' ? [describeJobs(fields)] : describeFields(fields, amounts)
  return {
    title: line === undefined ? nameEvent(act) : translated(line),
    actor,
    person: person ?? (isOnPerson ? object : undefined),
    records: records || (isOnPerson || person !== undefined ? '' : object),
    details: [
      ...amounts.map((amount) => describeAmount(amount, currency)),
      ...(markLine ? [] : changes),
      ...(reason ? [reason] : []),
    ],
  }
}

/** The choices of a kind of act. One kind can be several events, whose names its value lists. */
export function listKinds({ actLines }: AuditWords): (readonly [acts: string, label: string])[] {
  const byLabel = new Map<string, string[]>()
  for (const [act, line] of actLines) {
    const isWholeAct = !act.includes(' ') && act !== 'note_amounts'
    if (isWholeAct) byLabel.set(translated(line), [...(byLabel.get(translated(line)) ?? []), act])
  }
  return [...byLabel]
    .map(([label, acts]) => [acts.join(','), label] as const)
    .sort(([, one], [, other]) => one.localeCompare(other))
}
