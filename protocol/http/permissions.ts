/**
 * The permissions that operations need. `server/engine/access/policy.ts` decides who holds them.
 *
 * OpenAPI shows the names as `x-permission`. Source: docs/reference/permissions.md.
 */
import type { Role } from '../socket/server-frames.ts'

/** Permissions within one sale or standalone auction, which its staff and operators hold. */
export const salePermissions = {
  'sale.read': 'See a draft, and who the staff are',
  'sale.edit': 'Edit and publish the sale, and move or return its unsold lots',
  'sale.staff': 'Give and take away jobs',
  'sale.remove': 'Remove the sale',
  'catalogue.read': 'Read the terms and private fields of lots, without reserves',
  'reserves.read': 'Read reserves',
  'lots.edit': 'Add, edit and delete lots',
  'lots.manage': 'Close, cancel, pause, resume, extend and relist lots',
  'lots.call': 'Run lots from the desk: open, announce, hammer and pass',
  'bids.enter': 'Enter and remove bids and results for other people, set the asking bid, and reopen lots',
  'desk.read': "Read the desk, written bids and the auctioneer's book",
  'papers.print': 'Print posters, table cards and bid sheets',
  'paddles.read': 'List paddles and their holders',
  'paddles.approve': 'Approve or decline the paddles that bidders have asked for',
  'paddles.admit': 'Add, invite and check in guests, and give a paddle to anybody',
  'giving.edit': 'Edit appeals, fixed-price items and the goal',
  'pledges.enter': 'Enter and cancel donations and orders for guests',
  'money.read': 'Read purchases, offers, pledges, deposits, invoices, payment problems and the till',
  'invoices.issue': 'Issue and send invoices',
  'invoices.adjust': 'Add and remove extra lines and discounts, issue credit notes, and exempt from tax',
  'payments.record': 'Record payments and deposits',
  'cards.charge': 'Charge saved cards',
  'refunds.record': 'Refund payments, and settle payment problems',
  'collection.record': 'Mark lots as collected',
  'purchases.hold': 'Hold a sold lot back, and end that hold',
  'purchases.correct': 'Void purchases, lower their prices, and make offers that the buyer answers',
  'purchases.assign':
    'Bind a buyer without their answer: name or merge buyers, raise a price, and raise a charge or lower a reserve after a bid',
  'statements.read': "Read consignors' statements",
  'statements.edit': 'Change expenses and commission, and settle and send statements',
  'payouts.record': 'Pay consignors',
  'accounts.read': 'Export accounts and totals',
  'audit.read': "Read the sale's history of staff actions",
  'results.export': 'Export the workbook of winners and donors',
  'results.import': "Import an outside platform's results and buyers",
} as const

/** The jobs that a member of staff can have in a sale. */
export const saleJobs = ['manager', 'clerk', 'cashier', 'door', 'cataloguer'] as const
export type SaleJob = (typeof saleJobs)[number]

const staff = ['seller', 'operator'] as const
const operator = ['operator'] as const
const overseers = ['operator', 'auditor'] as const

/** Permissions that do not depend on a sale, with the roles that hold them. */
export const rolePermissions = {
  /** Bid, trade, join a sale and answer offers, in one's own name. */
  'bids.place': ['bidder'],
  'sales.create': staff,
  'pictures.upload': staff,
  /** For a seller, the `people` permissions reach only the people in their sales (server/office/directory/person-access.ts). */
  'people.read': staff,
  'people.edit': staff,
  'people.sign-in': staff,
  /** Act on anybody's record, as that person could. */
  'people.manage': operator,
  'people.block': operator,
  'people.erase': operator,
  /** For a seller, these reach only the consignors whom they manage (server/office/directory/consignor-register.ts). */
  'consignors.read': staff,
  'consignors.edit': staff,
  'orders.manage': operator,
  'markets.manage': operator,
  'staff.manage': operator,
  /** Issue and revoke tokens. Without `staff.manage`, only those of a site's users (server/engine/access/backend-rules.ts). */
  'tokens.manage': operator,
  /** Set the platform fee, enter sellers, and manage the site's webhooks. */
  'marketplace.manage': operator,
  'deployment.read': operator,
  'deployment.manage': operator,
  'backups.download': operator,
  /** Reports, logs, audits and every private stream. */
  'history.read': overseers,
  /** Who placed each bid, and the secret fields of ended auctions. */
  'secrets.read': ['auditor'],
} as const satisfies Readonly<Record<string, readonly Role[]>>

export type SalePermission = keyof typeof salePermissions

/** `public` needs no token, and `token` needs any valid one. */
export type Permission = SalePermission | keyof typeof rolePermissions | 'public' | 'token'

/** The role `bookkeeper` holds these in every sale, and only for operations that change nothing. */
export const bookkeeperPermissions: readonly Permission[] = [
  'sale.read',
  'catalogue.read',
  'money.read',
  'statements.read',
  'accounts.read',
  'results.export',
  'audit.read',
  'consignors.read',
]

/**
 * All that the role `backend` holds, in every sale. The list is what the quick start, the marketplace guide and the example shop need.
 * Add a permission only if it reveals no key, and gives nobody a job, a role or the trust of staff.
 */
export const backendPermissions: readonly Permission[] = [
  'tokens.manage',
  'people.block',
  'people.erase',
  'marketplace.manage',
  'sales.create',
  'pictures.upload',
  'lots.edit',
  'lots.manage',
  'money.read',
  'purchases.correct',
  'invoices.adjust',
  'payments.record',
  'refunds.record',
  'statements.read',
  'payouts.record',
]

/**
 * All that an independent seller and the staff of their sales can hold, unless an operator has vouched for that seller.
 * Add a permission only if it cannot create a person, bid for one, put a debt on one, or say that money has moved.
 */
export const independentPermissions: readonly Permission[] = [
  'sales.create',
  'pictures.upload',
  'people.read',
  'consignors.read',
  'sale.read',
  'sale.edit',
  'sale.staff',
  'sale.remove',
  'catalogue.read',
  'reserves.read',
  'lots.edit',
  'lots.manage',
  'lots.call',
  'desk.read',
  'papers.print',
  'paddles.read',
  'paddles.approve',
  'money.read',
  'invoices.issue',
  'collection.record',
  'purchases.correct',
  'statements.read',
  'accounts.read',
  'audit.read',
  'results.export',
]
