/**
 * The one policy: who holds which permission, and where.
 *
 * The dispatcher asks it before every operation, through guards and rules (rules.ts).
 * A handler asks it only to choose the rows and fields of a response.
 * Source: docs/reference/permissions.md.
 */

import {
  bookkeeperPermissions,
  independentPermissions,
  type Permission,
  rolePermissions,
  type SaleJob,
  type SalePermission,
  salePermissions,
} from '../../../protocol/http/permissions.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Role } from '../../../protocol/socket/server-frames.ts'
import type { StreamName } from '../../../protocol/socket/streams.ts'
import type { Cluster, SaleView } from '../../../state-cluster/engine.ts'
import { hasRole, type Identity } from '../auth/auth.ts'
import { owns, subjectOf } from '../auth/caller.ts'
import type { Standing } from '../auth/standings.ts'

/** The identity of the server itself, when it reads for a mail, a pay link or a job. It holds every permission. */
export const theServer = Symbol('the server')

/** `undefined` is an anonymous client, which holds only `public`. */
export type Principal = Identity | typeof theServer | undefined

/** Something that has staff: a sale, its book, or a standalone auction. */
export type Staffed = SaleView | StaffedBook | { readonly sellerId: SubjectId }

/** The office's book of a sale keeps the sale's staff, also after the sale is removed. */
interface StaffedBook extends Pick<SaleView['terms'], 'auctioneers' | 'staff'> {
  readonly sellerId: SubjectId
  /** The platform collects the money, and owes it to the seller. */
  readonly isMarketplace?: true
  /** The book has sold without a fee, so its seller collects the money. */
  readonly hasSoldWithoutFee?: true
}

/** Finds the staff of a sale or a standalone auction, even of one that was removed. The office supplies it. */
export type FindStaffed = (cluster: Cluster, id: string) => Promise<Staffed | undefined>

const everySalePermission = Object.keys(salePermissions) as SalePermission[]

const allBut = (...withheld: readonly SalePermission[]): Set<Permission> =>
  new Set(everySalePermission.filter((one) => !withheld.includes(one)))

const everyJob = ['sale.read', 'paddles.read'] as const

/** What each position within a sale grants. A new permission reaches the first three by itself, in the house's sales. */
const grants: Readonly<Record<'seller' | 'auctioneer' | SaleJob, ReadonlySet<Permission>>> = {
  seller: allBut(),
  manager: allBut('sale.remove'),
  auctioneer: allBut('sale.remove', 'sale.staff', 'reserves.read', 'results.import'),
  clerk: new Set([
    ...everyJob,
    'bids.enter',
    'catalogue.read',
    'desk.read',
    'lots.call',
    'lots.manage',
    'paddles.admit',
    'paddles.approve',
    'papers.print',
    'pledges.enter',
    'purchases.hold',
  ]),
  cashier: new Set([
    ...everyJob,
    'money.read',
    'invoices.issue',
    'invoices.adjust',
    'payments.record',
    'cards.charge',
    'refunds.record',
    'collection.record',
    'purchases.hold',
    'pledges.enter',
  ]),
  door: new Set([...everyJob, 'paddles.admit', 'paddles.approve']),
}

/** The roles that hold a permission everywhere. Operators alone hold a sale's permissions, unless they are listed here. */
const holders: Readonly<Partial<Record<Permission, readonly Role[]>>> = {
  ...Object.fromEntries(everySalePermission.map((one) => [one, ['operator']])),
  'accounts.read': ['operator', 'auditor'],
  ...rolePermissions,
}

function listPositions(subject: SubjectId, within: Staffed): readonly (keyof typeof grants)[] {
  if (within.sellerId === subject) return ['seller']
  const terms = 'terms' in within ? within.terms : within
  if (!('auctioneers' in terms)) return []
  const jobs = terms.staff?.find(({ id }) => id === subject)?.jobs ?? []
  return terms.auctioneers.includes(subject) ? ['auctioneer', ...jobs] : jobs
}

/** The standing of the seller of `within`, which decides for all of its staff but operators. Without `within`, the caller's own. */
export function findStanding(who: Principal, within?: Pick<Staffed, 'sellerId'>): Standing {
  if (typeof who !== 'object' || who.standings === undefined || hasRole(who, 'operator')) return 'house'
  // An unknown seller may be an operator, or a stranger who listed before the fee. The caller's own standing then decides.
  return (
    (within && who.standings.find(within.sellerId)) ?? who.standings.find(subjectOf(who)) ?? 'independent'
  )
}

/** Where the platform holds a seller's money, only its operators say that money has moved, or give any of it away. */
const keptByPlatform: readonly Permission[] = [
  'payments.record',
  'refunds.record',
  'invoices.adjust',
  'statements.edit',
  'payouts.record',
]

/** An independent seller collects the money of a book that sold before the fee, and records that. */
const ownTill: readonly Permission[] = ['payments.record', 'refunds.record']

/** Whether a seller's standing lets them or their staff hold the permission. Their position must still grant it. */
export function isTrustedWith(who: Principal, permission: Permission, within?: Staffed): boolean {
  const standing = findStanding(who, within)
  const isMarketplace = within !== undefined && 'isMarketplace' in within
  if (standing === 'house' && !isMarketplace) return true

  const collectsItself = within !== undefined && 'hasSoldWithoutFee' in within
  if (standing === 'independent')
    return independentPermissions.includes(permission) || (collectsItself && ownTill.includes(permission))
  // Saved cards belong to the platform's Stripe account, whoever collects.
  return permission !== 'cards.charge' && (collectsItself || !keptByPlatform.includes(permission))
}

function holdsByRole(who: Identity, permission: Permission): boolean {
  if (hasRole(who, 'bookkeeper') && bookkeeperPermissions.includes(permission)) return true
  return (holders[permission] ?? []).some(
    (role) => hasRole(who, role) && (role !== 'seller' || isTrustedWith(who, permission)),
  )
}

/** Whether `who` holds the permission: by a role, or as staff of `within`. */
export function may(who: Principal, permission: Permission, within?: Staffed): boolean {
  if (permission === 'public' || who === theServer) return true
  if (who === undefined || (who.jobsOnly && permission === 'sales.create')) return false
  if (permission === 'token' || holdsByRole(who, permission)) return true

  // An id grants nothing by itself, so a position counts only with the role.
  if (within === undefined || !hasRole(who, 'seller')) return false
  const isGranted = listPositions(subjectOf(who), within).some((one) => grants[one].has(permission))
  return isGranted && isTrustedWith(who, permission, within)
}

/** Whether the caller is an operator or a bookkeeper, or has any position in the sale. Every position grants `sale.read`. */
export const isStaff = (who: Principal, within: Staffed): boolean => may(who, 'sale.read', within)

/** Whether the caller's id has a position, whatever their roles. The state machine knows no roles, and takes them for staff. */
export const hasIdOfStaff = (who: Principal, within: Staffed): boolean =>
  typeof who === 'object' && listPositions(subjectOf(who), within).length > 0

export const listPermissions = (who: Principal, within: Staffed): SalePermission[] =>
  everySalePermission.filter((one) => may(who, one, within))

/** Whether the caller sees every buyer's details on records of money. */
export const seesAllPayers = (who: Principal): boolean => may(who, 'money.read')

/** Whether the caller may read a stream. Those of auctions, sales and order books are public. */
export function mayReadStream(who: Identity | undefined, { id, kind }: StreamName): boolean {
  if (kind === 'auction' || kind === 'sale' || kind === 'book') return true
  if (who === undefined) return false
  const isOwn = kind === 'account' && (id === undefined || owns(who, id))
  return isOwn || may(who, 'history.read')
}
