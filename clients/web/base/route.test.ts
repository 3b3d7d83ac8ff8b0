import { describe, expect, it } from 'vitest'
import { hashOf, houseUrlOf, routeOf } from './route.ts'

describe('addresses inside the page', () => {
  it.each([
    ['', { page: 'home' }],
    ['#/', { page: 'home' }],
    ['#/?status=sold&tag=Clocks', { page: 'list', filter: { status: 'sold', tag: 'clocks' } }],
    ['#/?status=all', { page: 'list', filter: {} }],
    ['#/?status=nonsense', { page: 'list', filter: { status: 'open' } }],
    ['#/?status=open', { page: 'list', filter: { status: 'open' } }],
    ['#/?q=violin', { page: 'list', filter: { status: 'open', q: 'violin' } }],
    ['#/?utm_source=poster', { page: 'home' }],
    ['#/lots', { page: 'list', filter: { status: 'open' } }],
    ['#/auction/abc-1', { page: 'auction', id: 'abc-1' }],
    ['#/auction/a%20b', { page: 'home' }],
    ['#/auction/%zz', { page: 'home' }],
    ['#/auction/', { page: 'home' }],
    ['#/sales', { page: 'sales' }],
    ['#/sale/k7q2', { page: 'sale', id: 'k7q2' }],
    ['#/sale/a%20b', { page: 'home' }],
    ['#/sale/', { page: 'home' }],
    ['#/sell', { page: 'sell' }],
    ['#/account', { page: 'account' }],
    ['#/markets', { page: 'markets' }],
    ['#/order/73a6e364', { page: 'order', id: '73a6e364' }],
    ['#/book/nyx%3Agold', { page: 'book', id: 'nyx:gold' }],
    ['#/book/a%20b', { page: 'home' }],
    ['#/invoice/k7q2.i1', { page: 'invoice', id: 'k7q2.i1' }],
    ['#/manage/k7q2/checkout', { page: 'manage', id: 'k7q2', section: 'checkout' }],
    ['#/manage/k7q2/nonsense', { page: 'manage', id: 'k7q2' }],
    ['#/office/people/k7q2', { page: 'manage', id: 'k7q2', section: 'guests' }],
    ['#/office/guests/k7q2', { page: 'manage', id: 'k7q2', section: 'guests' }],
    ['#/office/lots/k7q2', { page: 'manage', id: 'k7q2', section: 'catalogue' }],
    ['#/office/publish/k7q2', { page: 'manage', id: 'k7q2' }],
    ['#/office/person/ann', { page: 'office', section: 'person', personId: 'ann' }],
    ['#/office/balances/ann', { page: 'office', section: 'person', personId: 'ann' }],
    ['#/office/person', { page: 'office', section: 'people' }],
    ['#/manage/k7q2/guests/a%3Ab', { page: 'manage', id: 'k7q2', section: 'guests', personId: 'a:b' }],
    ['#/manage/k7q2/guests?show=arrived', { page: 'manage', id: 'k7q2', section: 'guests', show: 'arrived' }],
    ['#/office/lots', { page: 'office' }],
    ['#/office/consignors', { page: 'office', section: 'consignors' }],
    ['#/elsewhere', { page: 'home' }],
  ])('%j is %j', (hash, route) => {
    expect(routeOf(hash)).toEqual(route)
  })

  it('have one canonical form', () => {
    for (const hash of [
      '#/',
      '#/?status=sold&tag=old+maps',
      '#/?status=all',
      '#/?status=open',
      '#/?tag=caf%C3%A9',
      '#/auction/a:b@c',
      '#/book/nyx:gold',
      '#/sales',
      '#/sale/k7q2',
      '#/sell',
      '#/manage/k7q2/settlement',
      '#/manage/k7q2/guests/a:b',
      '#/manage/k7q2/guests?show=arrived',
      '#/office/balances/ann',
    ])
      expect(routeOf(hashOf(routeOf(hash)))).toEqual(routeOf(hash))
    expect(hashOf(routeOf('#/nowhere'))).toBe('#/')
  })
})

it.each([
  ['https://example.com/', 'https://example.com'],
  ['https://example.com/#/auction/a', 'https://example.com'],
  ['http://127.0.0.1:8080/index.html?x=1#/sell', 'http://127.0.0.1:8080'],
  ['https://example.com/sales/', 'https://example.com/sales'],
  ['https://example.com/sales/?x=/y/#/auction/a', 'https://example.com/sales'],
  ['https://example.com/a/b/index.html', 'https://example.com/a/b'],
])('CLIENT40 a page at %s speaks to the house at %s', (pageUrl, houseUrl) => {
  expect(houseUrlOf(pageUrl)).toBe(houseUrl)
})
