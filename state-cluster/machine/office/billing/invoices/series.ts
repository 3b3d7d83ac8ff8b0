/**
 * The gapless numbers of a group's invoices, credit notes and statements.
 *
 * The first group of a deployment that was never restored issues INV-000001. Other groups add their number
 * (INV-G2-000001). A restore may have forgotten numbers that were issued, so it starts a series that names the new
 * timeline (INV-R1K4Z-000001). A practice sale counts by itself (PRACTICE-000001).
 */

import { added, count, type Plain, record } from '../../../../../lib/wire/codec.ts'
import { timelineOf } from '../../../../../protocol/ids.ts'
import { isPractice } from '../../../../../protocol/sales/practice.ts'
import { Stored } from '../../../core/changes.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Book, BookPart } from '../book.ts'

export const seriesKind = 244

/** key: series */
const row = record('invoice series', {
  timeline: count,
  invoices: count,
  creditNotes: count,
  recipients: count,
  statements: added(count),
})

export class Series extends Stored {
  timeline = 0
  invoices = 0
  creditNotes = 0
  statements = 0
  /** The last version that was given to a recipient. A new timeline does not reset it. */
  recipients = 0

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return seriesKind
  }

  rowKey(): string {
    return 'series'
  }

  rowValue(): readonly Plain[] {
    const { creditNotes, invoices, recipients, statements, timeline } = this
    return row.encode({ timeline, invoices, creditNotes, recipients, ...(statements > 0 && { statements }) })
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}

export interface Numbered {
  readonly series: string
  readonly sequence: number
}

const issuedCounts: BookPart<{ invoices: number; creditNotes: number }> = {
  create: () => ({ invoices: 0, creditNotes: 0 }),
  fold(counts, { type }) {
    if (type === 'invoice_issued') counts.invoices++
    else if (type === 'credit_note_issued') counts.creditNotes++
  },
}

export function takeNumber(
  { changes, house, invoiceSeries: counters }: DomainState,
  kind: 'invoices' | 'creditNotes' | 'statements',
  groupId: number,
  book?: Book,
): Numbered {
  const timeline = timelineOf(house.timelineEpoch)
  if (counters.timeline !== timeline)
    Object.assign(counters, { timeline, invoices: 0, creditNotes: 0, statements: 0 })
  changes.touch(counters)
  if (book && kind !== 'statements' && isPractice(book.id))
    return {
      series: kind === 'invoices' ? 'PRACTICE' : 'PRACTICE-CN',
      sequence: book.part(issuedCounts)[kind] + 1,
    }
  const parts = [
    { invoices: 'INV', creditNotes: 'CN', statements: 'ST' }[kind],
    ...(groupId === 0 ? [] : [`G${groupId}`]),
    ...(timeline === 0 ? [] : [`R${timeline.toString(36).toUpperCase()}`]),
  ]
  return { series: parts.join('-'), sequence: ++counters[kind] }
}

export const formatNumber = ({ sequence, series }: Numbered): string =>
  `${series}-${String(sequence).padStart(6, '0')}`

/** A practice sale takes no number from the real series, and its statements get none. */
export const numbersStatements = (book: Book): boolean => !isPractice(book.id)
