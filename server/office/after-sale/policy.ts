/**
 * Decides what staff may see of an order, and do to it.
 *
 * Operators may do everything, and a sale's staff what their permissions in that sale cover. The winner of a reverse auction packs and
 * delivers their own order. An order does not exist for anybody else but its buyer. Source: docs/internals/spec.md AFTER11.
 */
import { memoize } from 'es-toolkit'
import type { SalePermission } from '../../../protocol/http/permissions.ts'
import { type AuctionId, isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { type OrderAction, orderActions } from '../../../protocol/office/order-actions.ts'
import type { OrderMark } from '../../../protocol/office/order-marks.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { bookIdOfAuction, reads, type SaleView } from '../../../state-cluster/index.ts'
import { isTrustedWith, may, mayReadHoldReason, type Staffed } from '../../engine/access/policy.ts'
import { refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { hasRole, type Identity } from '../../engine/auth/auth.ts'
import { actsAs, owns } from '../../engine/auth/caller.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readAllSales } from '../directory/all-sales.ts'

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

/** These marks void the purchase or refund its buyer, which the platform keeps for itself. */
const takesMoneyBack: readonly OrderAction[] = ['failed', 'returned']

/** Staff with none of these do not learn who has won a lot. */
const seesOrders: readonly SalePermission[] = ['money.read', ...handlesLots]

export interface StaffRights {
  readonly seesAmounts: boolean
  /** The winner of a reverse auction is not staff. */
  readonly isSupplier?: true
  /** Neither an independent seller nor a supplier reads why staff hold a lot. */
  readonly seesHoldReason: boolean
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
async function readHome({ cluster }: Call, homeId: string) {
  const { book } = await cluster.read(reads.billingBook, { bookId: homeId })
  return (
    book ??
    (await cluster.read(reads.sale, { saleId: homeId as SaleId })) ??
    (await cluster.read(reads.auction, { auctionId: homeId as AuctionId }))
  )
}

function listAllowed(caller: Identity, within: Staffed): OrderAction[] {
  const mayTakeBack = isTrustedWith(caller, 'refunds.record', within)
  return orderActions.filter(
    (action) =>
      holdsAny(caller, permissionsByAction[action], within) &&
      (mayTakeBack || !takesMoneyBack.includes(action)),
  )
}

/** The returned function resolves with `undefined` if the caller is neither staff nor supplier for that order. It reads each sale once. */
export function createRightsReader(call: Call): (order: SaleOrderBody) => Promise<StaffRights | undefined> {
  const caller = identityOf(call)
  const readOnce = memoize((homeId: string) => readHome(call, homeId))

  return async (order) => {
    const auctionId = order.auctionId as AuctionId
    const sellerId = order.sellerId as SubjectId
    const isOperator = may(caller, 'orders.manage')
    if (!isOperator && !hasRole(caller, 'seller') && !actsAs(caller, sellerId)) return undefined

    const isOfAuction = order.commandId === undefined && isId(auctionId)
    const saleId = isOfAuction ? lotOfId(auctionId)?.saleId : undefined
    const needsHome = isOfAuction && (saleId !== undefined || !isOperator)
    const home = needsHome ? await readOnce(bookIdOfAuction(auctionId)) : undefined
    const sale = saleId && home && { id: saleId, title: 'terms' in home ? home.terms.title : home.title }
    if (isOperator) return { seesAmounts: true, seesHoldReason: true, allowed: orderActions, sale }

    // In a reverse auction, the owner is the order's buyer, and the winner is its seller.
    const within = home ?? { sellerId }
    if (within.sellerId !== sellerId)
      return actsAs(caller, sellerId)
        ? {
            seesAmounts: true,
            isSupplier: true,
            seesHoldReason: false,
            allowed: ['packed', 'delivered'],
            sale,
          }
        : undefined
    if (!holdsAny(caller, seesOrders, within)) return undefined
    return {
      seesAmounts: may(caller, 'money.read', within),
      seesHoldReason: mayReadHoldReason(caller, within),
      allowed: listAllowed(caller, within),
      sale,
    }
  }
}

export const noOrderAnswer = (detail = 'there is no such order') => problemAnswer('not_found', { detail })

export function refuseMark(
  call: Call,
  order: SaleOrderBody,
  rights: StaffRights | undefined,
  mark: OrderMark,
): Verdict {
  if (rights === undefined) return owns(identityOf(call), order.buyerId) ? refuseStaff() : noOrderAnswer()
  if (rights.allowed.includes(mark)) return undefined
  if (rights.isSupplier) return refuseStaff('a supplier marks an order only as packed or delivered')

  const needed = permissionsByAction[mark].join(' or ')
  const further = takesMoneyBack.includes(mark) ? ', and in a marketplace an operator' : ''
  return refuseStaff(`marking an order as ${mark} needs the permission ${needed} in its sale${further}`)
}

export const refuseUndo = (): HttpAnswer =>
  refuseStaff('undoing a simulation needs the permission payments.record in its sale')
