/**
 * Recognises the records of practice sales, whose money belongs in no account, export or report.
 *
 * The mark is part of the sale's id, which only the server chooses. The ids of its lots, invoices, guests and other records
 * begin with that id, so they keep the mark after the sale is deleted, and nobody needs a read to see it.
 */
import type { SaleId, SubjectId } from '../ids.ts'

export const practicePrefix = 'practice-'

/** Takes the id of a sale, a book, a lot, or a record of a book. */
export const isPractice = (id: string | undefined): boolean => id?.startsWith(practicePrefix) === true

/** The id of a record's practice sale, or `undefined` for a real record. */
export const findPracticeSale = (id: string | undefined): string | undefined =>
  isPractice(id) ? id?.split(':')[0] : undefined

const guestShape = new RegExp(`^(${practicePrefix}[a-z2-7]{20})\\.[a-z2-7]{20}$`)

/** The id of a person who exists only in one practice sale. `derived` has 20 characters. */
export const formatPracticeGuestId = (saleId: string, derived: string): SubjectId =>
  `${saleId}.${derived}` as SubjectId

/** The practice sale to which a person belongs, or `undefined` for a real person. */
export const findRehearsalOf = (personId: string): SaleId | undefined =>
  guestShape.exec(personId)?.[1] as SaleId | undefined

/** Whether both are real, or both are of one practice sale. `id` is that of a sale or of anything in it; absent, it counts as real. */
export const belongsTo = (personId: string, id: string | undefined): boolean =>
  findRehearsalOf(personId) === findPracticeSale(id)
