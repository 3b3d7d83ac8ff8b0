/** Lists the deposits that are due back, and records their refund. Source: docs/internals/spec.md INVOICE23. */
import { groupBy } from 'es-toolkit'
import type { SaleId } from '../../../protocol/ids.ts'
import type { DueDeposits } from '../../../protocol/office/billing/deposits.ts'
import type { BillingBookView } from '../../../state-cluster/index.ts'
import { rejectionAnswer } from '../../engine/http/answers.ts'
import type { Handlers } from '../../engine/http/route.ts'
import { pickContact } from '../directory/contacts.ts'
import { type SideAmount, sumAmounts } from './customers/positions.ts'
import { sendToBook } from './find-book.ts'
import { disclose, type Reader, readRecipients } from './invoice-reader.ts'
import { readDueDeposits } from './read-position.ts'

type Deposit = Omit<SideAmount, 'side'>

/** Groups deposits by sale, with as much of each bidder's details as the reader may see. Rejects with `ClusterError`. */
export async function describeDeposits(reader: Reader, deposits: readonly Deposit[]): Promise<DueDeposits[]> {
  const people = await readRecipients(
    reader.cluster,
    deposits.map(({ personId }) => personId),
    true,
  )
  return Object.values(groupBy(deposits, ({ book }) => `in ${book.id}`)).map((inSale) => {
    const { currency, id, title } = (inSale[0] as Deposit).book
    const bidders = inSale
      .map(({ amount, disclosure, personId: bidderId }) => ({
        bidderId,
        ...pickContact(disclose(reader, { bidderId, disclosure }, people.get(bidderId))),
        amount,
      }))
      .sort((one, other) => (one.name ?? '').localeCompare(other.name ?? ''))
    return { saleId: id as SaleId, title, currency, total: sumAmounts(bidders), bidders }
  })
}

/** Resolves with `undefined` if none is due. Rejects with `ClusterError`. */
export async function readSaleDeposits(
  reader: Reader,
  book: BillingBookView,
): Promise<DueDeposits | undefined> {
  const due = await readDueDeposits(reader.cluster, book.id)
  const deposits = due.map(({ amount, payer }) => ({
    book,
    personId: payer.bidderId,
    disclosure: payer.disclosure,
    amount,
  }))
  return (await describeDeposits(reader, deposits))[0]
}

export function depositHandlers() {
  return {
    async refundDeposits(call, body, book) {
      const reply = await sendToBook(call, book, 'refund_deposits', body)
      if (reply.ok) return { status: 204, headers: {}, body: '' }
      return rejectionAnswer(reply, {
        details: {
          balance_changed: 'nothing was recorded, because another sum is due back: read the deposits again',
          limit_exceeded: 'the sale can hold no more deposit records: remove it, and then record the refunds',
        },
      })
    },
  } satisfies Partial<Handlers>
}
