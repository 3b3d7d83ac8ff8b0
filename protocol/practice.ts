/**
 * Recognises the records of practice sales, whose money belongs in no account, export or report.
 *
 * The mark is part of the sale's id, which only the server chooses. The ids of its lots, invoices and other records begin with
 * that id, so they keep the mark after the sale is deleted, and nobody needs a read to see it.
 */
export const practicePrefix = 'practice-'

/** Takes the id of a sale, a book, a lot, or a record of a book. */
export const isPractice = (id: string | undefined): boolean => id?.startsWith(practicePrefix) === true

/** The id of a record's practice sale, or `undefined` for a real record. */
export const findPracticeSale = (id: string | undefined): string | undefined =>
  isPractice(id) ? id?.split(':')[0] : undefined
