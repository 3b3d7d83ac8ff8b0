/**
 * The one policy: who holds which permission, and where.
 *
 * The dispatcher asks it before every operation, through guards and rules (rules.ts).
 * A handler asks it only to choose the rows and fields of a response.
 * Source: docs/reference/permissions.md.
 */

import {
  backendPermissions,
  bookkeeperPermissions,
  independentPermissions,
  type Permission,
  rolePermissions,
  type SaleJob,
  type SalePermission,
  salePermissions,
} from '../../../protocol/http/permissions.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { demoSellerId } from '../../../protocol/sales/demo.ts'
import {
  decideStanding,
  isFullyTrusted,
  type Listing,
  type SellerStanding,
} from '../../../protocol/sales/seller-standing.ts'
import type { Role } from '../../../protocol/socket/server-frames.ts'
import type { StreamName } from '../../../protocol/socket/streams.ts'
import type { Cluster, SaleView } from '../../../state-cluster/engine.ts'
import { actsForHouse, hasRole, type Identity } from '../auth/auth.ts'
import { actsAs, owns, subjectOf } from '../auth/caller.ts'
import { invitedPrefix, isFromBackend } from './revoked.ts'

/** The identity of the server itself, when it reads for a mail, a pay link or a job. It holds every permission. */
export const theServer = Symbol('the server')

/** `undefined` is an anonymous client, which holds only `public`. */
export type Principal = Identity | typeof theServer | undefined

/** Something that has staff: a sale, its book, or a standalone auction. */
export type Staffed = SaleView | StaffedBook | Listing

/** The office's book of a sale keeps the sale's staff, also after the sale is removed. */
interface StaffedBook extends Listing, Pick<SaleView['terms'], 'auctioneers' | 'staff'> {
  readonly kind: 'sale' | 'auction'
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

const withGuests = ['sale.read', 'paddles.read'] as const

/** What each position within a sale grants. A new permission reaches the first three by itself, in the house's sales. */
const grants: Readonly<Record<'seller' | 'auctioneer' | SaleJob, ReadonlySet<Permission>>> = {
  seller: allBut(),
  manager: allBut('sale.remove'),
  auctioneer: allBut('sale.remove', 'sale.staff', 'reserves.read', 'results.import'),
  clerk: new Set([
    ...withGuests,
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
    ...withGuests,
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
  door: new Set([...withGuests, 'paddles.admit', 'paddles.approve']),
  cataloguer: new Set(['sale.read', 'catalogue.read', 'lots.edit']),
}

/** The roles that hold a permission everywhere. Operators alone hold a sale's permissions, unless they are listed here. */
const holders: Readonly<Partial<Record<Permission, readonly Role[]>>> = {
  ...Object.fromEntries(everySalePermission.map((one) => [one, ['operator']])),
  'accounts.read': ['operator', 'auditor'],
  ...rolePermissions,
}

type Position = keyof typeof grants

function listJobs(subject: SubjectId, within: Staffed): readonly Position[] {
  const terms = 'terms' in within ? within.terms : within
  if (!('auctioneers' in terms)) return []
  const jobs = terms.staff?.find(({ id }) => id === subject)?.jobs ?? []
  return terms.auctioneers.includes(subject) ? ['auctioneer', ...jobs] : jobs
}

function listPositions(who: Identity, within: Staffed): readonly Position[] {
  // A backend can issue a token for any id, so that token must not inherit a job in the house's sales.
  if (isFromBackend(who) && findListedStanding(who, within) === 'house') return []
  const subject = subjectOf(who)
  return within.sellerId === subject && !hasLeftHouse(who, within) ? ['seller'] : listJobs(subject, within)
}

/** For a caller who is no operator. Invited staff who leave lose their tokens instead. */
export const isOutsider = (who: Identity): boolean =>
  !who.isProviderStaff && !subjectOf(who).startsWith(invitedPrefix)

/** Whether the caller listed this for the house, and is no longer one of its people. */
export function hasLeftHouse(who: Identity, listing: Listing): boolean {
  const known = who.standings?.known
  if (known === undefined || !isOutsider(who)) return false
  if (decideStanding(known, listing) !== 'house') return false
  if (listing.listedAs === 'house') return true

  // Nothing says with which token an earlier listing was made, so it may always have been a plain seller's.
  const isVouched = known.findEntry(listing.sellerId) === 'vouched'
  return !isVouched && (known.hasFee || !known.trustsEarlier)
}

/** A caller always has a standing, even in a sale whose own is unknown. */
export type Standing = Exclude<SellerStanding, 'unknown'>

/** The standing that a new listing of the caller would have. */
function findOwnStanding(who: Identity): Standing {
  const known = who.standings?.known
  const sellerId = subjectOf(who)
  if (known === undefined || who.isProviderStaff || sellerId === demoSellerId) return 'house'
  if (known.isInvited(sellerId) && known.findEntry(sellerId) === undefined) return 'house'

  const standing = decideStanding(known, { sellerId, listedAs: 'independent' })
  return standing === 'unknown' ? 'independent' : standing
}

function findListedStanding(who: Identity, within: Listing | undefined): SellerStanding {
  const known = who.standings?.known
  return within && known ? decideStanding(known, within) : 'unknown'
}

/** The standing of `within`, which decides for all of its staff but operators. Without `within`, the caller's own. */
export function findStanding(who: Principal, within?: Listing): Standing {
  if (typeof who !== 'object' || actsForHouse(who)) return 'house'
  // Otherwise a backend would gain the powers of staff by issuing itself a vouched seller's token.
  if (isFromBackend(who)) return 'independent'
  const standing = findListedStanding(who, within)
  // An unknown seller may be an operator or a stranger. The house's own people can work there, and nobody else gains.
  return standing === 'unknown' ? findOwnStanding(who) : standing
}

/** Where the platform holds a seller's money, only its operators say that money has moved, or give any of it away. */
const keptByPlatform: readonly Permission[] = [
  'payments.record',
  'refunds.record',
  'invoices.adjust',
  'statements.edit',
  'payouts.record',
]

/** Where no fee applies, an independent seller collects the money, and records that. */
const ownTill: readonly Permission[] = ['payments.record', 'refunds.record']

function collectsItself(who: Principal, within: Staffed | undefined): boolean {
  if (within === undefined || 'isMarketplace' in within) return false
  if ('hasSoldWithoutFee' in within) return true

  // A sale may take deposits before it sells. A single item may be a reverse auction, whose owner is the payer.
  const isSale = 'kind' in within ? within.kind === 'sale' : 'paddles' in within
  return isSale && typeof who === 'object' && who.standings?.known?.hasFee === false
}

function standingAllows(
  standing: Standing,
  who: Principal,
  permission: Permission,
  within?: Staffed,
): boolean {
  if (isFullyTrusted(standing) && !(within !== undefined && 'isMarketplace' in within)) return true

  const hasTill = collectsItself(who, within)
  if (standing === 'independent')
    return independentPermissions.includes(permission) || (hasTill && ownTill.includes(permission))
  // Saved cards belong to the platform's Stripe account, whoever collects.
  return permission !== 'cards.charge' && (hasTill || !keptByPlatform.includes(permission))
}

/** Whether a seller's standing lets them or their staff hold the permission. Their position must still grant it. */
export const isTrustedWith = (who: Principal, permission: Permission, within?: Staffed): boolean =>
  standingAllows(findStanding(who, within), who, permission, within)

/** Says what an operator must do for a caller whose standing lacks the permission. */
export function adviseOnTrust(who: Principal, permission: Permission, within?: Staffed): string {
  if (typeof who === 'object' && isFromBackend(who))
    return "ask an operator, because a token from a site's backend has only the rights of an independent seller"
  const hasFee = typeof who === 'object' && who.standings?.known?.hasFee === true
  return standingAllows(hasFee ? 'vouched' : 'trusted', who, permission, within)
    ? `ask an operator to vouch for the seller ${within?.sellerId ?? subjectOf(who)} on the office's marketplace page`
    : 'ask an operator of the marketplace'
}

/** Staff write why they hold a lot. That is for the house, and not for an independent seller, who can neither hold nor lift. */
export const mayReadHoldReason = (who: Principal, within: Staffed): boolean =>
  may(who, 'money.read') || isTrustedWith(who, 'purchases.hold', within)

function holdsByRole(who: Identity, permission: Permission): boolean {
  if (hasRole(who, 'bookkeeper') && bookkeeperPermissions.includes(permission)) return true
  if (hasRole(who, 'backend') && backendPermissions.includes(permission)) return true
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
  const isGranted = listPositions(who, within).some((one) => grants[one].has(permission))
  return isGranted && isTrustedWith(who, permission, within)
}

/** Whether the caller is an operator or a bookkeeper, or has any position in the sale. Every position grants `sale.read`. */
export const isStaff = (who: Principal, within: Staffed): boolean => may(who, 'sale.read', within)

/** Whether the caller's id has a position, whatever their roles. The state machine knows no roles, and takes them for staff. */
export const hasIdOfStaff = (who: Principal, within: Staffed): boolean =>
  typeof who === 'object' && (actsAs(who, within.sellerId) || listJobs(subjectOf(who), within).length > 0)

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
