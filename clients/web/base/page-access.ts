/**
 * Says who can use each page. The router asks here, so a page never checks for a sign-in itself.
 *
 * This only chooses what to show. The server decides what is allowed.
 * Source: docs/internals/spec.md SIGNIN10.
 */
import { type Identity, mayCreateSales, usesOffice } from './identity.ts'
import type { OfficeSection, Route } from './route.ts'

/** An `owner` is whoever the record belongs to, so registering a new account would not help. */
export type Audience = 'anyone' | 'bidder' | 'owner' | 'staff' | 'seller' | 'auditor' | 'operator'

const audiences: Readonly<Record<Route['page'], Audience>> = {
  home: 'anyone',
  list: 'anyone',
  auction: 'anyone',
  sales: 'anyone',
  sale: 'anyone',
  watching: 'anyone',
  account: 'anyone',
  room: 'anyone',
  projector: 'anyone',
  markets: 'anyone',
  book: 'anyone',
  verify: 'anyone',
  bids: 'bidder',
  card: 'bidder',
  invoice: 'owner',
  order: 'owner',
  receipt: 'owner',
  office: 'staff',
  manage: 'staff',
  edit: 'staff',
  desk: 'staff',
  sell: 'seller',
  audit: 'auditor',
  logs: 'auditor',
  reports: 'auditor',
  house: 'operator',
}

const operatorSections: readonly (OfficeSection | undefined)[] = [
  'organisation',
  'welcome',
  'setup',
  'texts',
  'ready',
  'cluster',
]

export const findAudience = (route: Route): Audience =>
  route.page === 'office' && operatorSections.includes(route.section) ? 'operator' : audiences[route.page]

export function mayOpen(identity: Identity | undefined, route: Route): boolean {
  const hasRole = (role: string): boolean => identity?.roles.includes(role) === true
  return {
    anyone: true,
    bidder: hasRole('bidder'),
    owner: identity !== undefined,
    staff: usesOffice(identity),
    seller: mayCreateSales(identity),
    auditor: hasRole('auditor') || hasRole('operator'),
    operator: hasRole('operator'),
  }[findAudience(route)]
}
