/** What the e-mail about a credit note must know of the rest of the account. Source: docs/internals/spec.md INVOICE17. */

import { sumPositions } from '../../../../../protocol/office/billing/position-terms.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { isWithPayer } from '../sent-documents.ts'
import { resolveParty } from '../shared-bills.ts'
import { type Account, invoicesOf } from './invoice.ts'
import { findPosition } from './position.ts'
import type { PayerAccountView } from './view.ts'

/** Issuing the next invoice changes nothing here, so a message is true whether it is written before or after that. */
export function viewCorrections(
  state: DomainState,
  book: Book,
  { family, payerId }: Account,
): Pick<PayerAccountView, 'corrected'> {
  if (!state.group.has('whole_gala')) return {}
  const invoices = family.flatMap((account) => account.invoices)
  const told = invoices.filter((invoice) => invoice.credited > 0 && isWithPayer(state, book, invoice))
  if (told.length === 0) return {}
  const { toRefund: refundDue } = sumPositions(family.map((account) => findPosition(book, account.payerId)))
  // After a link, the charges continue on the partner's bill.
  const billed = invoicesOf(book).byPayer.get(resolveParty(book, payerId).billedId)?.family ?? family
  const replaced = new Set(
    billed
      .flatMap((account) => [...account.waiting(), ...account.invoices.flatMap(({ lines }) => lines)])
      .map(({ replaces }) => replaces),
  )
  const continuedIds = told
    .filter(({ lines }) => lines.some(({ id }) => replaced.has(id)))
    .map(({ id }) => id)
  return { corrected: { refundDue, continuedIds } }
}
