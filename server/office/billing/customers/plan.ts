/** Suggests a payment or a set-off, and divides it into legs or says why it is impossible. Source: docs/internals/spec.md CUSTOMER4, CUSTOMER5. */

import { uniqBy } from 'es-toolkit'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { TransferSuggestion } from '../../../../protocol/office/billing/customers.ts'
import { measureFreeCredit } from '../../../../protocol/office/billing/position-terms.ts'
import { formatMoney } from '../../../../protocol/values/local-formats.ts'
import { may, type Principal } from '../../../engine/access/policy.ts'
import { problemAnswer } from '../../../engine/http/answers.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { mayChange, refuseTransfer } from '../policy.ts'
import {
  type Item,
  isDebt,
  omitWaiting,
  type SideAmount,
  splitByCurrency,
  sumAmounts,
  sumBalance,
} from './positions.ts'
import type { Leg, Tender } from './transfer.ts'

/** Keeps the state of a transfer within the size of an intent. */
const legsMax = 400

export type Wanted = HttpBodyOf<'setOff'> &
  Pick<Tender, 'method'> & {
    readonly keepCredit?: boolean
    /** The books whose debts it does not pay. */
    readonly leftOut?: ReadonlySet<string>
  }

export interface Plan {
  readonly amount: number
  readonly currency: string
  readonly legs: readonly Leg[]
  /** The items that it pays. */
  readonly paid: readonly Item[]
}

const nameSide = ({ book, personId, side }: Item): string => `${book.id} ${personId} ${side}`

/** Takes `amount` from the items in order. Any excess goes to the last invoice. */
function share(items: readonly Item[], amount: number): Map<Item, number> {
  const shares = new Map<Item, number>()
  let rest = amount
  for (const item of items) {
    const part = Math.min(rest, Math.abs(item.amount))
    if (part > 0) shares.set(item, part)
    rest -= part
  }
  const last = items.findLast(({ side }) => side === 'invoices')
  if (last !== undefined && rest > 0) shares.set(last, last.amount + rest)
  return shares
}

/** Only the first leg names the balance. Of two cashiers who act together, the second is then refused before anything is written. */
function joinLegs(shares: readonly (readonly [Item, number])[], all: readonly Item[]): Leg[] {
  const legs = new Map<string, Leg>()
  for (const [item, part] of shares) {
    const { book, personId, side } = item
    const direction = isDebt(item) ? 'pay' : 'draw'
    const key = `${nameSide(item)} ${direction}`
    const guard = legs.size === 0 && {
      balance: sumAmounts(all.filter((one) => one.kind !== 'uninvoiced' && nameSide(one) === nameSide(item))),
    }
    const leg = legs.get(key) ?? { bookId: book.id, personId, side, direction, amount: 0, ...guard }
    legs.set(key, { ...leg, amount: leg.amount + part })
  }
  return [...legs.values()]
}

/** `visible` has the items that the caller sees, oldest first. */
export function planTransfer(
  who: Principal,
  visible: readonly Item[],
  wanted: Wanted,
  writtenOff: readonly SideAmount[] = [],
): Plan | HttpAnswer {
  const isChosen = (item: Item): boolean =>
    isDebt(item) && (wanted.saleIds?.some((id) => id === item.book.id) ?? true)
  const currencies = [...new Set(visible.filter(isChosen).map(({ book }) => book.currency))]
  if (wanted.currency === undefined && currencies.length > 1)
    return problemAnswer('terms_invalid', {
      detail: `name the currency: this customer owes ${currencies.join(' and ')}`,
    })
  const currency = wanted.currency ?? currencies[0] ?? ''
  const items = visible.filter(({ book }) => book.currency === currency)
  const balance = sumAmounts(items.filter(isDebt))
  const formatAmount = (amount: number): string => formatMoney(amount, currency, 'en')
  const refuse = (detail: string): HttpAnswer => problemAnswer('over_balance', { balance, detail })
  if ((wanted.owed ?? balance) !== balance)
    return problemAnswer('balance_changed', {
      balance,
      detail: `nothing was recorded: the customer now owes ${balance === 0 ? 'nothing' : formatAmount(balance)}`,
    })
  if (!items.some(isChosen))
    return refuse(
      'this customer owes nothing in that currency and those sales: record a payment of a written-off debt on its invoice or statement',
    )

  const allowed = items.filter((item) => mayChange(who, item))
  const isWaiting = allowed.some((item) => isChosen(item) && item.waiting !== undefined)
  const debts = allowed
    .map(omitWaiting)
    .filter((item) => isChosen(item) && !wanted.leftOut?.has(item.book.id))
    .sort((one, other) => Number(one.kind === 'uninvoiced') - Number(other.kind === 'uninvoiced'))
  if (debts.length === 0 && isWaiting)
    return refuse('what this customer owes waits for a decision: resolve their payment problem first')
  if (debts.length === 0 && allowed.some((item) => isChosen(item) && wanted.leftOut?.has(item.book.id)))
    return refuse(
      'this customer never agreed to what they owe: check it, and name its sale in saleIds to set it off',
    )
  if (debts.length === 0) return refuseTransfer()
  const isSetOff = wanted.method === 'set_off'
  const credits = isSetOff ? allowed.filter((item) => !isDebt(item)).map(omitWaiting) : []
  const most = isSetOff ? Math.min(sumAmounts(debts), 0 - sumAmounts(credits)) : sumAmounts(debts)
  const { amount = most } = wanted
  if (most === 0 && credits.length > 0)
    return refuse("this customer's credit is held until the bank decides their dispute")
  if (most === 0)
    return refuse(
      `this customer has no credit or proceeds in ${currency}, and currencies are never converted`,
    )
  const lastInvoice = debts.findLast(({ side }) => side === 'invoices')
  const canKeep = !isSetOff && lastInvoice !== undefined && may(who, 'invoices.adjust', lastInvoice.book)
  if (amount > most && !(canKeep && wanted.keepCredit))
    return refuse(`record at most ${formatAmount(most)}${canKeep ? ', or keep the rest as credit' : ''}`)

  // The customer's statement still asks for a written-off invoice, so an excess pays that before it becomes credit.
  const forgone = writtenOff
    .map((one): Item => ({ ...one, kind: 'invoice', atMs: 0 }))
    .filter((item) => item.book.currency === currency && isChosen(item) && mayChange(who, item))
  const paid = share([...debts, ...forgone], amount)
  const legs = joinLegs([...share(credits, amount), ...paid], items)
  if (legs.length > legsMax)
    return problemAnswer('limit_exceeded', {
      detail: `one transfer covers at most ${legsMax} sales: record it in parts`,
    })
  return { amount, currency, legs, paid: [...paid.keys()] }
}

function previewSetOff(
  who: Principal,
  currency: string,
  items: readonly Item[],
): TransferSuggestion['setOff'] {
  const balance = sumBalance([currency, items])
  const credit = measureFreeCredit(balance)
  const settled = Math.min(balance.unmet, credit)
  if (settled <= 0) return undefined

  const plan = planTransfer(who, items, { currency, method: 'set_off' })
  if ('status' in plan) return undefined

  // The purchases that it reaches are invoiced first, and take the credit of their own sale without a set-off.
  const { carried = 0 } = sumBalance([currency, plan.paid])
  return {
    amount: plan.amount - carried,
    credit,
    owedAfter: balance.unmet - settled,
    creditAfter: credit - settled,
  }
}

/** The amounts for the buttons of an account. Like a transfer, they leave out the items that the caller may only read. */
export function suggestTransfers(
  who: Principal,
  visible: readonly Item[],
  unagreed: ReadonlySet<string>,
): TransferSuggestion[] {
  const allowed = visible.filter((item) => mayChange(who, item))

  return splitByCurrency(allowed).flatMap(([currency, items]) => {
    const payment = sumBalance([currency, items]).unmet
    if (payment === 0) return []

    const sales = uniqBy(items.filter(isDebt), ({ book }) => book.id).map(({ book: { id, title } }) => {
      const inSale = items.filter(({ book }) => book.id === id)
      return { bookId: id, title, payment: sumBalance([currency, inSale]).unmet }
    })
    const setOff = previewSetOff(
      who,
      currency,
      items.filter((item) => !isDebt(item) || !unagreed.has(item.book.id)),
    )
    return { currency, payment, sales: sales.filter((sale) => sale.payment > 0), ...(setOff && { setOff }) }
  })
}
