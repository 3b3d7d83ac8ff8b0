/**
 * Decides what staff may see of an order, and do to it.
 *
 * Operators and the order's seller may do everything, and a sale's other staff what their permissions in that sale cover. An order
 * does not exist for anybody else but its buyer. Source: docs/internals/spec.md AFTER11.
 */
import { memoize } from 'es-toolkit'
import type { SalePermission } from '../../../protocol/http/permissions.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { type OrderAction, orderActions } from '../../../protocol/office/order-actions.ts'
import type { OrderMark } from '../../../protocol/office/order-marks.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type BillingBookView, reads, type SaleView } from '../../../state-cluster/index.ts'
import { may, type Staffed } from '../../engine/access/policy.ts'
import { refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { hasRole, type Identity } from '../../engine/auth/auth.ts'
import { actsAs, owns } from '../../engine/auth/caller.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readAllSales } from '../directory/all-sales.ts'
import { refuseMoneyMark } from '../marketplace/policy.ts'

const handlesLots = ['collection.record', 'lots.manage'] as const

/** Each action needs one of its permissions. */
const permissionsByAction: Readonly<Record<OrderAction, readonly SalePermission[]>> = {
  paid: ['payments.record'],
  packed: handlesLots,
  delivered: handlesLots,
  failed: ['purchases.correct'],
  returned: handlesLots,
  refunded: ['refunds.record'],
  release: ['invoices.adjust'],
  hold: ['purchases.hold'],
}

/** Staff with none of these do not learn who has won a lot. */
const seesOrders: readonly SalePermission[] = ['money.read', ...handlesLots]

export interface StaffRights {
  readonly seesAmounts: boolean
  readonly allowed: readonly OrderAction[]
  /** Absent for a single item. */
  readonly sale?: { readonly id: SaleId; readonly title: string } | undefined
}

const holdsAny = (caller: Identity, permissions: readonly SalePermission[], within: Staffed): boolean =>
  permissions.some((one) => may(caller, one, within))

/** The sales whose orders the caller works. A job counts only for a token with the role `seller`. */
export async function listWorkedSales(call: Call): Promise<SaleView[]> {
  const caller = identityOf(call)
  if (!hasRole(caller, 'seller')) return []
  return (await readAllSales(call.cluster)).filter((sale) => holdsAny(caller, seesOrders, sale))
}

/** The book keeps the staff of a removed sale, but exists only once invoices are on. */
async function readSale({ cluster }: Call, saleId: SaleId): Promise<BillingBookView | SaleView | undefined> {
  const { book } = await cluster.read(reads.billingBook, { bookId: saleId })
  return book ?? (await cluster.read(reads.sale, { saleId }))
}

/** The returned function resolves with `undefined` if the caller is not staff for that order. It reads each sale once. */
export function createRightsReader(call: Call): (order: SaleOrderBody) => Promise<StaffRights | undefined> {
  const caller = identityOf(call)
  const readOnce = memoize((saleId: SaleId) => readSale(call, saleId))

  return async ({ auctionId, commandId, sellerId }) => {
    const hasEveryRight = may(caller, 'orders.manage') || actsAs(caller, sellerId)
    if (!hasEveryRight && !hasRole(caller, 'seller')) return undefined

    const saleId = commandId === undefined ? lotOfId(auctionId)?.saleId : undefined
    const found = saleId && (await readOnce(saleId))
    const sale = found && { id: saleId, title: 'terms' in found ? found.terms.title : found.title }
    if (hasEveryRight) return { seesAmounts: true, allowed: orderActions, sale }

    // In a reverse auction, the sale's seller is the order's buyer.
    if (!found || found.sellerId !== sellerId || !holdsAny(caller, seesOrders, found)) return undefined
    return {
      seesAmounts: may(caller, 'money.read', found),
      allowed: orderActions.filter((action) => holdsAny(caller, permissionsByAction[action], found)),
      sale,
    }
  }
}

export const noOrderAnswer = (detail = 'there is no such order') => problemAnswer('not_found', { detail })

export async function refuseMark(
  call: Call,
  order: SaleOrderBody,
  rights: StaffRights | undefined,
  mark: OrderMark,
): Promise<Verdict> {
  if (rights === undefined) return owns(identityOf(call), order.buyerId) ? refuseStaff() : noOrderAnswer()

  const refusal = await refuseMoneyMark(call, order.auctionId, mark)
  if (refusal !== undefined || rights.allowed.includes(mark)) return refusal
  const needed = permissionsByAction[mark].join(' or ')
  return refuseStaff(`marking an order as ${mark} needs the permission ${needed} in its sale`)
}

export const refuseUndo = (): HttpAnswer =>
  refuseStaff('undoing a simulation needs the permission payments.record in its sale')
