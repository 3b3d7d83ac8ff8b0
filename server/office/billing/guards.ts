/** Loads the records of money that requests name. For outsiders, they do not exist. */
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import { type BillingBookView, bookIdOfRecord } from '../../../state-cluster/index.ts'
import { decide, type Guard, type Guards, idOf, noSale } from '../../engine/access/guards.ts'
import { may } from '../../engine/access/policy.ts'
import { owns } from '../../engine/auth/caller.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { findBook, missingBookAnswer } from './find-book.ts'
import { findInvoice } from './invoice-reader.ts'
import { noStatement } from './statement-routes.ts'

declare module '../../engine/http/route.ts' {
  interface Resources {
    readonly book: BillingBookView
    readonly 'sale-book': BillingBookView
    readonly 'payment-problem': unknown
    readonly statement: BillingBookView
    readonly invoice: { readonly book: BillingBookView; readonly invoice: InvoiceBody }
  }
}

const guardBook: Guard<BillingBookView> = async (call, operation) => {
  const book = await findBook(call)
  return 'headers' in book ? book : decide(call, operation, book, book, { hidden: missingBookAnswer(call) })
}

export const billingGuards = {
  book: guardBook,

  'payment-problem'(call, operation, body) {
    const homeId = bookIdOfRecord(idOf(call))
    return homeId !== undefined && may(call.identity, operation.permission)
      ? { resource: undefined, isGranted: true, homeId }
      : guardBook(call, operation, body)
  },

  async 'sale-book'(call, operation) {
    const book = await findBook(call)
    if ('headers' in book) return book
    return book.kind === 'sale' && book.id === idOf(call)
      ? decide(call, operation, book, book, { hidden: noSale() })
      : noSale()
  },

  async statement(call, operation) {
    const { identity, params } = call
    const book = await findBook(call)
    if ('headers' in book) return book
    const ownerId = params['consignorId']
    const isOwner = owns(identity, ownerId)
    return decide(call, operation, book, book, { hidden: noStatement(), isOwner, ownerId })
  },

  async invoice(call, operation) {
    const found = await findInvoice(call, idOf(call))
    const hidden = problemAnswer('invoice_not_found')
    if (found === undefined || (found.invoice.receiptFor && operation.method !== 'GET')) return hidden
    return decide(call, operation, found, found.book, { hidden, ownerId: found.invoice.bidderId })
  },
} satisfies Partial<Guards>
