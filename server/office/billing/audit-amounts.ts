/** The meters of records of money. protocol/operations/effects.ts says what each measures. */

import { groupBy, pick, sumBy } from 'es-toolkit'
import { type AuctionId, isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type { SimulatedLotsBody } from '../../../protocol/office/after-sale.ts'
import type { CustomerTransferBody } from '../../../protocol/office/billing/customers.ts'
import type { InvoiceBody, PaymentBody } from '../../../protocol/office/billing/invoices.ts'
import type { PeopleMergedBody } from '../../../protocol/office/identity.ts'
import { findTraits } from '../../../protocol/sales/sale-kinds.ts'
import { bookIdOfRecord, reads } from '../../../state-cluster/index.ts'
import { idOf } from '../../engine/access/guards.ts'
import {
  compare,
  type engineMeters,
  type Figures,
  listChanges,
  type Meter,
  type Meters,
  measureBands,
  type OwedMeter,
  watchSettings,
} from '../../engine/access/meters.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { readConsignors } from '../directory/consignor-register.ts'
import { resolvePerson } from '../directory/resolved-person.ts'
import { type Entry, readEntries } from './customers/entries.ts'
import { compareLots } from './lot-changes.ts'
import { sumDueDeposits } from './read-position.ts'
import { readAccount } from './statements.ts'

const invoiceFigures = ['credited', 'paid', 'refunded', 'balance'] as const

const findBookId = (call: Call): string => findHomeId(idOf(call))

/** Without an id, the whole book is measured. */
const measureInBook = async (call: Call, id?: string): Promise<Figures> =>
  Object.fromEntries(
    await call.cluster.read(reads.bookFigures, { bookId: findBookId(call), ...(id && { id }) }),
  )

const measureRecord = async (call: Call, id: unknown): Promise<Figures> =>
  typeof id === 'string' && bookIdOfRecord(id) === findBookId(call) ? measureInBook(call, id) : {}

async function measureStatement({ cluster }: Call, bookId: unknown, consignorId: unknown): Promise<Figures> {
  const account =
    isId(bookId) && isId(consignorId) && (await readAccount(cluster, bookId, consignorId as SubjectId))
  return account ? pick(account, ['commission', 'expenseTotal', 'paidOut', 'balance']) : {}
}

const meterInvoice = compare(async (call) => {
  const invoice = await call.cluster.read(reads.invoice, { bookId: findBookId(call), invoiceId: idOf(call) })
  return invoice ? pick(invoice, invoiceFigures) : {}
})

const meterCommission = compare((call) => measureInBook(call, idOf(call)))

const meterLot: Meter = async (call, body) => {
  const readLot = (id: unknown) => call.cluster.read(reads.staffTerms, { auctionId: id as AuctionId })
  const before = await readLot(idOf(call))
  const readCommission = body['private'] === undefined ? undefined : await meterCommission(call, body)

  return async (response) => {
    // A draft lot gets a new id with a new number.
    const after = await readLot(response['id'] ?? idOf(call))
    const changes = before && after && compareLots(before, after, response['draft'] === true)
    const [commission] = (await readCommission?.(response)) ?? []
    const amounts = [...(changes?.amounts ?? []), ...(commission?.amounts ?? [])]
    return [{ fields: changes?.fields ?? [], amounts }]
  }
}

/** A transfer's entries in one book are negative where it paid a debt, and positive where it drew credit or proceeds. */
const measureLegs = (legs: readonly Entry[]): Figures => ({
  amount: sumBy(legs, ({ amount }) => Math.max(0, -amount)),
  refunded: sumBy(legs, ({ amount, side }) => (side === 'invoices' ? Math.max(0, amount) : 0)),
  paidOut: sumBy(legs, ({ amount, side }) => (side === 'statement' ? Math.max(0, amount) : 0)),
})

const meterTransfer =
  (isUndone: boolean): Meter =>
  async ({ cluster }) =>
  async (response) => {
    const { personId, repeated, transferId } = response as CustomerTransferBody
    const entries = await readEntries(cluster, await resolvePerson(cluster, personId))
    const legs = entries.filter((one) => one.transferId === transferId)
    return Object.entries(groupBy(legs, ({ book }) => book.id)).map(([home, inBook]) => {
      const figures = repeated ? {} : measureLegs(inBook)
      return { home, amounts: isUndone ? listChanges(figures, {}) : listChanges({}, figures) }
    })
  }

/** An act on more buyers than this lists the first, and the total of all. */
const buyersListed = 20

/** `owed12` is what paddle 12 owes, `owed` what a buyer without a paddle owes, and `owedTotal` the sum over several buyers. */
export const owedMeter: OwedMeter = async (call, bookId, { sellsAnyLot, voids }) => {
  const { cluster } = call
  const wanted = {
    bookId,
    actor: subjectOf(identityOf(call)),
    withPaper: voids === 'imported-lots',
    withHammers: sellsAnyLot === true,
  }
  const { position: since } = await cluster.read(reads.owedChanges, wanted)
  return async () => {
    const object = idOf(call)
    const { changes } = await cluster.read(reads.owedChanges, {
      ...wanted,
      since,
      ...(isId(object) && { object }),
    })
    const amounts = changes.map(({ after, before, paddle = '' }) => ({
      name: `owed${paddle}`,
      before,
      after,
    }))
    const total = listChanges(
      { owedTotal: sumBy(changes, ({ before }) => before) },
      { owedTotal: sumBy(changes, ({ after }) => after) },
    )
    if (amounts.length <= 1) return amounts
    return [...amounts.slice(0, buyersListed), ...total]
  }
}

export const billingMeters: Omit<
  Meters,
  keyof typeof engineMeters | 'order' | 'platform-fee' | 'seller' | 'setup'
> = {
  giving: watchSettings(async (call) => {
    const { donations, goal } = (await call.cluster.read(reads.giving, { bookId: findBookId(call) })) ?? {}
    const sale = await call.cluster.read(reads.sale, { saleId: idOf(call) as SaleId })
    return { donations: donations ?? (sale && findTraits(sale.terms).isFundraiser), goal: goal || undefined }
  }),
  appeal: watchSettings(async (call, _, response) => {
    const { appeals = [] } = (await call.cluster.read(reads.giving, { bookId: findBookId(call) })) ?? {}
    const appeal = appeals.find(({ id }) => id === (response?.['id'] ?? call.params['appealId']))
    return appeal ? pick(appeal, ['description', 'goal', 'levels', 'open', 'title']) : {}
  }),
  lot: meterLot,
  'named-record': compare((call) => measureRecord(call, Object.values(call.params).at(-1))),
  'new-record': compare((call, _, response) => measureRecord(call, response?.['id'])),
  'sale-invoiced': compare(async (call) => pick(await measureInBook(call), ['invoiced'])),
  'sale-charged': compare(async (call) => pick(await measureInBook(call), ['charged'])),
  'deposits-due': compare(async (call) => ({
    deposit: await sumDueDeposits(call.cluster, findBookId(call)),
  })),
  invoice: meterInvoice,
  async 'invoice-payment'(call, body) {
    const readAgain = await meterInvoice(call, body)
    return async (response) => {
      const payment = response['payment'] as PaymentBody | undefined
      if (response['repeated'] === true || payment === undefined || payment.provider !== undefined)
        return readAgain(response)
      const after = pick(response as InvoiceBody, invoiceFigures)
      const { amount, kind } = payment
      const before =
        kind === 'payment'
          ? { paid: after.paid - amount, balance: after.balance + amount }
          : { refunded: after.refunded - amount, balance: after.balance - amount }
      return [{ amounts: listChanges({ ...after, ...before }, after) }]
    }
  },
  'buyer-payment': async (_, body) => async (response) => {
    const amount = Number(body['amount'])
    const balance = Number(response['balance'])
    if (response['repeated'] === true) return []
    return [{ amounts: listChanges({ amount: 0, balance: balance + amount }, { amount, balance }) }]
  },
  statement: compare((call) => measureStatement(call, findBookId(call), call.params['consignorId'])),
  consignor: compare(async (call, body, response) => {
    const id = response?.['id'] ?? idOf(call)
    const [consignor] = isId(id) ? await readConsignors(call.cluster, [id as SubjectId]) : []
    const { bands = [], minimum = 0 } = consignor?.terms ?? {}
    return {
      ...measureBands('commission', bands),
      commissionMinimum: minimum,
      ...(await measureStatement(call, body['repriceSaleId'], id)),
    }
  }),
  transfer: meterTransfer(false),
  'undone-transfer': meterTransfer(true),
  'undone-simulation': async () => async (response) => {
    const byBook = groupBy((response as SimulatedLotsBody).lots, ({ purchaseId }) => findHomeId(purchaseId))
    return Object.entries(byBook).map(([home, lots]) => ({
      home,
      amounts: listChanges({ paid: sumBy(lots, ({ amount }) => amount) }, { paid: 0 }),
    }))
  },
  merge: async () => async (response) =>
    (response as PeopleMergedBody).sales.map(({ saleId }) => ({ home: saleId, amounts: [] })),
}
