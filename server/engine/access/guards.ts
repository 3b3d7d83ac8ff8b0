/**
 * Loads the resource that a request names, and asks the policy whether the caller may use it.
 *
 * A draft does not exist for anybody but its staff. Features supply the guards of their own resources.
 */

import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { Permission } from '../../../protocol/http/permissions.ts'
import { type AuctionId, isId, type SaleId } from '../../../protocol/ids.ts'
import type { Operation, ResourceKind } from '../../../protocol/operations/operation.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { reads } from '../../../state-cluster/engine.ts'
import { owns } from '../auth/caller.ts'
import { problemAnswer } from '../http/answers.ts'
import type { Call, Resources } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import type { Fields } from './fields.ts'
import { missingAnswer, missingAuction } from './missing-auction.ts'
import { adviseOnTrust, hasIdOfStaff, isStaff, isTrustedWith, may, type Staffed } from './policy.ts'
import { findSale } from './sale-access.ts'

export interface Admitted<Resource = unknown> {
  readonly resource: Resource
  /** False if the caller was admitted as an owner, and does not act as staff. */
  readonly isGranted: boolean
  /** The id of the sale or auction that the resource belongs to. */
  readonly homeId?: string
  /** The sale, book or auction whose staff were asked. */
  readonly within?: Staffed
  /** The payer, consignor or person whose record the resource is. */
  readonly ownerId?: string | undefined
}

export type Decision<Resource> = Admitted<Resource> | HttpAnswer

export type Guard<Resource> = (
  call: Call,
  operation: Operation,
  body: unknown,
) => Decision<Resource> | Promise<Decision<Resource>>

export type Guards = { readonly [Kind in ResourceKind & keyof Resources]: Guard<Resources[Kind]> }

export const idOf = (call: Call): string => call.params['id'] ?? ''

/** `what` names the request, or the part of it that needs the permission. */
export function refuseInSale(
  { identity }: Pick<Call, 'identity'>,
  permission: Permission,
  within: Staffed,
  what = 'this',
): HttpAnswer {
  const advice = isTrustedWith(identity, permission, within)
    ? 'ask the seller of the sale or an operator'
    : adviseOnTrust(identity, permission, within)
  return problemAnswer('not_the_seller', {
    detail: isStaff(identity, within)
      ? `${what} needs the permission ${permission}: ${advice}`
      : 'only the seller of the sale, its auctioneers and operators may do this',
  })
}

/** Checks an operation's `fieldPermissions`, once its guard has admitted the caller. */
export function refuseFields(
  call: Call,
  { fieldPermissions = {} }: Operation,
  body: Fields,
  { within }: Admitted,
): HttpAnswer | undefined {
  for (const [field, permission] of Object.entries(fieldPermissions)) {
    if (body[field] === undefined || body[field] === false || may(call.identity, permission, within)) continue
    return within === undefined ? refuseRole(call, permission) : refuseInSale(call, permission, within, field)
  }
  return undefined
}

function refuseRole({ identity }: Call, permission: Permission): HttpAnswer {
  const advice = isTrustedWith(identity, permission) ? '' : `: ${adviseOnTrust(identity, permission)}`
  return problemAnswer('role_missing', { detail: `this needs the permission ${permission}${advice}` })
}

interface Ownership extends Pick<Admitted, 'ownerId'> {
  /** The response for outsiders, if they must not learn that the resource exists. */
  readonly hidden?: HttpAnswer | undefined
  readonly isOwner?: boolean
}

/** Admits the holders of the permission and, with `allowsOwn`, owners. */
export function decide<Resource>(
  call: Call,
  operation: Operation,
  resource: Resource,
  within: Staffed & { readonly id: string },
  { hidden, isOwner = true, ownerId }: Ownership = {},
): Decision<Resource> {
  const isGranted = may(call.identity, operation.permission, within)
  // The state machine lets all staff act for others, so it cannot confine those whose job lacks the permission.
  const isUnconfined =
    operation.method !== 'GET' &&
    operation.resource !== 'invoice' &&
    (isStaff(call.identity, within) || hasIdOfStaff(call.identity, within))
  if (isGranted || (operation.allowsOwn && isOwner && !isUnconfined))
    return { resource, isGranted, homeId: within.id, within, ownerId }
  return hidden === undefined || isStaff(call.identity, within)
    ? refuseInSale(call, operation.permission, within)
    : hidden
}

async function guardSale(call: Call, operation: Operation, saleId: string, hidden?: HttpAnswer) {
  const sale = isId(saleId) ? await findSale(call, saleId as SaleId) : undefined
  return sale && decide(call, operation, sale, sale, { hidden })
}

async function guardAuction(call: Call, operation: Operation): Promise<Decision<undefined>> {
  const { cluster, identity } = call
  const auctionId = idOf(call) as AuctionId
  if (!isId(auctionId)) return problemAnswer('auction_not_found')
  if (may(identity, operation.permission)) return { resource: undefined, isGranted: true, homeId: auctionId }
  const saleId = lotOfId(auctionId)?.saleId
  const sale = saleId && (await cluster.read(reads.sale, { saleId }))
  // The lots of a draft are not auctions yet, and a lot outlives its sale.
  const within = sale && isStaff(identity, sale) ? sale : await cluster.read(reads.auction, { auctionId })
  if (within !== undefined) return decide(call, operation, undefined, within)
  const missing = await missingAuction(cluster, auctionId)
  // The state machine says the same of a command on an auction whose history was removed.
  return missing.code === 'history_removed' && operation.method !== 'GET'
    ? problemAnswer('auction_closed')
    : missingAnswer(missing)
}

/** Admits the holders of the permission and, with `allowsOwn`, the subject that the path names. */
export function decideOnOwner(
  { identity, params }: Call,
  { allowsOwn, permission }: Operation,
  refusal: () => HttpAnswer,
): Decision<undefined> {
  if (identity === undefined) return problemAnswer('token_missing')
  const ownerId = params['subject'] ?? params['id']
  if (allowsOwn && owns(identity, ownerId)) return { resource: undefined, isGranted: false, ownerId }
  return may(identity, permission) ? { resource: undefined, isGranted: true, ownerId } : refusal()
}

export const notTheOwner = (): HttpAnswer =>
  problemAnswer('role_missing', { detail: "only the buyer or an operator may use a buyer's records" })

export const noSale = (): HttpAnswer => problemAnswer('sale_not_found')

export const engineGuards = {
  none(call, { allowsOwn, permission }) {
    const isGranted = may(call.identity, permission)
    if (isGranted || allowsOwn) return { resource: undefined, isGranted }
    return call.identity === undefined ? problemAnswer('token_missing') : refuseRole(call, permission)
  },

  sale: async (call, operation) => (await guardSale(call, operation, idOf(call))) ?? noSale(),

  async admission(call, operation, body) {
    const { status, taxExempt } = body as HttpBodyOf<'admitBidder'>
    // A tax exemption is a record of money, which outsiders are told does not exist.
    const hidden = taxExempt === undefined ? undefined : noSale()
    // Without a status, the request changes nothing else, so a cashier may send it.
    const permission = hidden && status === undefined ? 'invoices.adjust' : operation.permission
    return (await guardSale(call, { ...operation, permission }, idOf(call), hidden)) ?? noSale()
  },

  async 'sale-if-any'(call, operation) {
    const saleId = idOf(call) as SaleId
    const sale = isId(saleId) ? await call.cluster.read(reads.sale, { saleId }) : undefined
    if (sale === undefined) return { resource: undefined, isGranted: false }
    return decide(call, operation, sale, sale, { hidden: sale.stage === 'draft' ? noSale() : undefined })
  },

  async 'chosen-sale'(call, operation, body) {
    const saleId: string | undefined = Object(body).saleId ?? Object(call.query).saleId
    if (saleId !== undefined) return (await guardSale(call, operation, saleId)) ?? noSale()
    return isTrustedWith(call.identity, operation.permission)
      ? { resource: undefined, isGranted: true }
      : refuseRole(call, operation.permission)
  },

  async lot(call, operation) {
    const saleId = isId(idOf(call)) ? lotOfId(idOf(call) as AuctionId)?.saleId : undefined
    return (await guardSale(call, operation, saleId ?? '')) ?? problemAnswer('auction_not_found')
  },

  auction: guardAuction,

  subject: (call, operation) => decideOnOwner(call, operation, notTheOwner),
} satisfies Partial<Guards>
