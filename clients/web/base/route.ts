/**
 * Addresses inside the page, kept in the hash so that the server serves one file.
 * Invariant: `hashOf(routeOf(hash))` is the canonical form of every hash; an unknown one is the home page.
 *
 *   #/                          the home page
 *   #/lots?status=sold&tag=old  the list       #/auction/ID   one auction
 *   #/sales                     all sales      #/sale/ID      one sale with its lots
 *   #/sell                      a new auction  #/account      who you are
 *   #/markets                   all books      #/book/ID      one book
 *   #/order/ID                  what follows a sale    #/logs, #/reports   for operators
 *   #/desk/ID                   leads a sale       #/room/ID      its screen for the room
 *   #/office                    the office's sales #/manage/SALE  one sale's overview
 *   #/office/SECTION, #/house   its other pages    #/manage/SALE/SECTION   that sale's other pages
 *   #/office/person/PERSON      one person     #/manage/SALE/guests/PERSON   that person in a sale
 *   #/projector/SALE            the total raised, for the room    #/manage/SALE/SECTION?show=FILTER   part of a list
 *   #/invoice/ID                a buyer's invoice  #/manage/ID/invoice   the same invoice for staff
 *   #/card/SALE                 saves a card
 *   #/bids                      the reader's bids
 *   #/watching                  the watch list     #/edit/ID      edits a lot or an auction
 */

import { type AuctionStatus, auctionStatuses } from '../../../protocol/auctions/auction-statuses.ts'
import { isId } from '../../../protocol/ids.ts'
import { searchLengthMax } from '../../../protocol/limits.ts'

export interface ListFilter {
  /** `open` stands for every lot that has not ended. Absent: auctions of every status. */
  readonly status?: AuctionStatus
  readonly tag?: string
  /** Words to search for. */
  readonly q?: string
  readonly currency?: string
}

const officeSections = [
  'marketplace',
  'people',
  'person',
  'staff',
  'organisation',
  'setup',
  'texts',
  'ready',
  'cluster',
  'consignors',
  'balances',
  'orders',
  'payments',
  'exports',
  'welcome',
  'new-sale',
] as const
const manageSections = [
  'catalogue',
  'guests',
  'results',
  'checkout',
  'invoices',
  'letters',
  'settlement',
  'invoice',
  'evening',
  'giving',
  'door',
  'print',
  'jobs',
  'history',
] as const

export type OfficeSection = (typeof officeSections)[number]
export type SaleSection = (typeof manageSections)[number]

/** Bookmarks may hold `#/office/NAME/SALE`. Each name leads to this section of the sale, or else to its overview. */
const movedSections = new Map<string | undefined, SaleSection | undefined>([
  ['people', 'guests'],
  ['guests', 'guests'],
  ['lots', 'catalogue'],
  ['publish', undefined],
  ['welcome', undefined],
])

export type Route =
  | { readonly page: 'home' }
  | { readonly page: 'list'; readonly filter: ListFilter }
  | { readonly page: 'auction'; readonly id: string }
  | { readonly page: 'sales' }
  | { readonly page: 'sale'; readonly id: string }
  | { readonly page: 'desk'; readonly id: string }
  | { readonly page: 'room' | 'projector'; readonly id: string }
  | { readonly page: 'sell' | 'house' }
  | { readonly page: 'watching' }
  | { readonly page: 'bids' }
  | { readonly page: 'office'; readonly section?: OfficeSection; readonly personId?: string }
  | {
      readonly page: 'manage'
      readonly id: string
      readonly section?: SaleSection
      readonly personId?: string
      /** Names a filter of the page's list. A page ignores a name that it does not know. */
      readonly show?: string
    }
  | { readonly page: 'edit'; readonly id: string }
  | { readonly page: 'invoice' | 'card'; readonly id: string }
  | { readonly page: 'logs' | 'reports' }
  | { readonly page: 'account' }
  | { readonly page: 'order'; readonly id: string }
  | { readonly page: 'markets' }
  | { readonly page: 'verify' }
  | { readonly page: 'audit' | 'receipt'; readonly id: string }
  | { readonly page: 'book'; readonly id: string }

const withId = [
  'auction',
  'sale',
  'desk',
  'room',
  'projector',
  'book',
  'order',
  'manage',
  'edit',
  'audit',
  'receipt',
  'invoice',
  'card',
] as const
const withoutId = ['sales', 'markets', 'sell', 'account', 'bids', 'watching', 'house', 'verify'] as const

const tagLengthMax = 64

/**
 * The address of the house that served a page: where the page was loaded from, without its file, query and hash. Behind a
 * path prefix (`https://example.com/sales/`) the house is there, and not at the root.
 */
export function houseUrlOf(pageUrl: string): string {
  const { origin, pathname } = new URL('.', pageUrl)
  return `${origin}${pathname}`.replace(/\/+$/, '')
}

/** Reads a location's hash, with or without its `#`. A list without a status has the current lots. */
export function routeOf(hash: string): Route {
  const [path = '', query = ''] = hash.replace(/^#/, '').split('?', 2)
  const parts = path.split('/').filter((part) => part !== '')
  const [page] = parts
  if (page === 'logs' || page === 'reports') return { page }
  if (page === 'office') return readOfficeRoute(parts[1], decoded(parts[2] ?? ''))
  const named = withId.find((one) => one === page)
  if (named !== undefined) {
    const id = decoded(parts[1] ?? '')
    const section = named === 'manage' && manageSections.find((one) => one === parts[2])
    if (isId(id))
      return section ? readSaleRoute(id, section, decoded(parts[3] ?? ''), query) : { page: named, id }
  }
  const plain = withoutId.find((one) => one === page)
  if (plain !== undefined) return { page: plain }
  if (page === 'audit') return { page, id: '' }
  // Saved links have a list's filters on the home page's address.
  const isList = page === 'lots' || /(^|&)(status|tag|q|currency)=/.test(query)
  return isList ? { page: 'list', filter: filterOf(new URLSearchParams(query)) } : { page: 'home' }
}

function readSaleRoute(id: string, section: SaleSection, personId: string, query: string): Route {
  if (section === 'guests' && isId(personId)) return { page: 'manage', id, section, personId }
  const show = new URLSearchParams(query).get('show')
  return { page: 'manage', id, section, ...(show && { show }) }
}

function readOfficeRoute(name: string | undefined, id: string): Route {
  if (isId(id) && movedSections.has(name)) {
    const section = movedSections.get(name)
    return { page: 'manage', id, ...(section && { section }) }
  }
  if (isId(id) && (name === 'person' || name === 'balances'))
    return { page: 'office', section: 'person', personId: id }
  const section = name === 'person' ? 'people' : officeSections.find((one) => one === name)
  return { page: 'office', ...(section && { section }) }
}

export function hashOf(route: Route): string {
  if (route.page === 'home') return '#/'
  if (route.page !== 'list') {
    const { id, personId, section, show } = route as Partial<Extract<Route, { page: 'manage' }>>
    const parts = [route.page, id, section, personId].filter((part) => part !== undefined)
    return `#/${parts.map(encodeURIComponent).join('/')}${show ? `?show=${encodeURIComponent(show)}` : ''}`
  }
  const query = new URLSearchParams()
  if (route.filter.status !== 'open') query.set('status', route.filter.status ?? 'all')
  for (const name of ['tag', 'q', 'currency'] as const)
    if (route.filter[name]) query.set(name, route.filter[name])
  return String(query) === '' ? '#/lots' : `#/lots?${query}`
}

function filterOf(query: URLSearchParams): ListFilter {
  const wanted = query.get('status') ?? 'open'
  const status = auctionStatuses.find((known) => known === wanted)
  const tag = query.get('tag')?.trim().toLowerCase().slice(0, tagLengthMax)
  const q = query.get('q')?.trim().slice(0, searchLengthMax)
  const currency = query.get('currency')?.toUpperCase() ?? ''
  return {
    ...(q && { q }),
    ...(/^[A-Z]{3}$/.test(currency) && { currency }),
    ...(status === undefined ? (wanted === 'all' ? {} : { status: 'open' as const }) : { status }),
    ...(tag === undefined || tag === '' ? {} : { tag }),
  }
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return ''
  }
}
