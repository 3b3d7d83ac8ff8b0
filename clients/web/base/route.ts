/**
 * Addresses inside the page, kept in the hash so that the server serves one file.
 * Invariant: `hashOf(routeOf(hash))` is the canonical form of every hash; an unknown one is the list.
 *
 *   #/?status=open&tag=clocks   the list       #/auction/ID   one auction
 *   #/sales                     all sales      #/sale/ID      one sale with its lots
 *   #/sell                      a new auction  #/account      who you are
 *   #/markets                   all books      #/book/ID      one book
 *   #/order/ID                  what follows a sale    #/logs, #/reports   for operators
 *   #/desk/ID                   leads a sale       #/room/ID      its screen for the room
 *   #/office, #/house           back office        #/manage/ID    one sale in it
 *   #/office/people[/SALE], #/office/staff, #/office/organisation, #/office/consignors, #/office/setup, #/office/ready, #/office/cluster
 *   #/office/balances[/PERSON]  debtors, or one customer's account
 *   #/manage/SALE/checkout, #/manage/SALE/invoices, #/manage/SALE/settlement
 *   #/manage/SALE/giving, #/manage/SALE/print    #/projector/SALE   the total raised, for the room
 *   #/manage/SALE/jobs, #/manage/SALE/history, #/manage/SALE/evening, #/manage/SALE/door
 *   #/invoice/ID                a buyer's invoice  #/manage/ID/invoice   the same invoice for staff
 *   #/card/SALE                 saves a card       #/office/payments     the payment problems
 *   #/office/welcome, new-sale, lots/SALE, guests/SALE, publish/SALE     the guided first run
 *   #/bids                      the reader's bids
 *   #/watching                  the watch list     #/edit/ID      edits a lot or an auction
 */

import { type AuctionStatus, auctionStatuses } from '../../../protocol/auction-statuses.ts'
import { isId } from '../../../protocol/ids.ts'
import { searchLengthMax } from '../../../protocol/limits.ts'

export interface ListFilter {
  /** Absent: auctions of every status. */
  readonly status?: AuctionStatus
  readonly tag?: string
  /** Words to search for. */
  readonly q?: string
  readonly currency?: string
}

export const firstRunSteps = ['welcome', 'new-sale', 'lots', 'guests', 'publish'] as const
const officeSections = [
  'marketplace',
  'people',
  'staff',
  'organisation',
  'setup',
  'ready',
  'cluster',
  'consignors',
  'balances',
  'payments',
  ...firstRunSteps,
] as const
const manageSections = [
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

export type Route =
  | { readonly page: 'list'; readonly filter: ListFilter }
  | { readonly page: 'auction'; readonly id: string }
  | { readonly page: 'sales' }
  | { readonly page: 'sale'; readonly id: string }
  | { readonly page: 'desk'; readonly id: string }
  | { readonly page: 'room' | 'projector'; readonly id: string }
  | { readonly page: 'sell' | 'watching' | 'house' | 'bids' }
  | {
      readonly page: 'office'
      readonly section?: (typeof officeSections)[number]
      readonly saleId?: string
      readonly personId?: string
    }
  | { readonly page: 'manage'; readonly id: string; readonly section?: (typeof manageSections)[number] }
  | { readonly page: 'edit' | 'invoice' | 'card'; readonly id: string }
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
const withoutId = [
  'sales',
  'markets',
  'sell',
  'account',
  'bids',
  'watching',
  'office',
  'house',
  'verify',
] as const

const tagLengthMax = 64

/**
 * The address of the house that served a page: where the page was loaded from, without its file, query and hash. Behind a
 * path prefix (`https://example.com/sales/`) the house is there, and not at the root.
 */
export function houseUrlOf(pageUrl: string): string {
  const { origin, pathname } = new URL('.', pageUrl)
  return `${origin}${pathname}`.replace(/\/+$/, '')
}

/** Reads a location's hash, with or without its `#`. Without a status the open auctions are meant. */
export function routeOf(hash: string): Route {
  const [path = '', query = ''] = hash.replace(/^#/, '').split('?', 2)
  const parts = path.split('/').filter((part) => part !== '')
  const [page] = parts
  if (page === 'logs' || page === 'reports') return { page }
  const section = officeSections.find((one) => one === parts[1])
  if (page === 'office' && section !== undefined) {
    const id = decoded(parts[2] ?? '')
    return { page, section, ...(isId(id) && { [section === 'balances' ? 'personId' : 'saleId']: id }) }
  }
  const named = withId.find((one) => one === page)
  if (named !== undefined) {
    const id = decoded(parts[1] ?? '')
    const section = named === 'manage' && manageSections.find((one) => one === parts[2])
    if (isId(id)) return section ? { page: 'manage', id, section } : { page: named, id }
  }
  const plain = withoutId.find((one) => one === page)
  if (plain !== undefined) return { page: plain }
  if (page === 'audit') return { page, id: '' }
  return { page: 'list', filter: filterOf(new URLSearchParams(query)) }
}

export function hashOf(route: Route): string {
  if ('id' in route)
    return `#/${route.page}/${encodeURIComponent(route.id)}${'section' in route ? `/${route.section}` : ''}`
  if (route.page === 'office' && route.section !== undefined) {
    const id = route.saleId ?? route.personId
    return `#/office/${route.section}${id === undefined ? '' : `/${encodeURIComponent(id)}`}`
  }
  if (route.page !== 'list') return `#/${route.page}`
  const query = new URLSearchParams()
  if (route.filter.status !== 'open') query.set('status', route.filter.status ?? 'all')
  for (const name of ['tag', 'q', 'currency'] as const)
    if (route.filter[name]) query.set(name, route.filter[name])
  return String(query) === '' ? '#/' : `#/?${query}`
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
