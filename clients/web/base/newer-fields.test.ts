import { afterEach, expect, test, vi } from 'vitest'
import { hasPart, keptReleases, readPart } from '../../../tests/support/releases.ts'
import { listRequestFields } from '../../../tests/support/request-fields.ts'
import { HouseHttp } from '../../core/index.ts'
import { platform } from '../../core/platform.ts'
import { hasLiveReads, isFeatureOn, serverFeatures } from './features.ts'
import { refuseNewerFields } from './newer-fields.ts'

/** The newer fields and queries that an older server may ignore, by the reason why no page suffers from that. */
const harmless = {
  'the response shows whether the server knew the field': [
    'GET /marketplace/sellers ?entries',
    'POST /marketplace/sellers vouched',
  ],
  'it lifts a refusal that an older server does not have': ['POST /tokens houseId'],
  'it only shortens a response, and the page picks what it needs from the longer one': [
    'GET /buyers/{id}/bills ?about',
    'GET /buyers/{id}/bills ?settled',
    'GET /buyers/{id}/invoices ?recent',
    'GET /buyers/{id}/purchases ?changedSince',
    'GET /buyers/{id}/purchases ?saleId',
    'GET /marketplace/sellers/{subject}/statements ?recent',
    'GET /people/{id}/account/history ?recent',
    'GET /sales/{id}/catalogue ?outline',
    'GET /sales/{id}/paddle ?brief',
    'GET /streams/{kind} ?last',
    'GET /streams/{kind} ?saleId',
    'GET /streams/{kind}/{id} ?last',
    'GET /streams/{kind}/{id} ?saleId',
  ],
  'without `counts` in the response, the page asks for the orders of its seller': [
    'GET /after-sale/orders ?counts',
    'GET /after-sale/orders ?view',
  ],
  'the preview comes from the same server, and shows what it will change': [
    'POST /people/import people.refusesTexts',
  ],
  'pages send it only after the server has offered it': [
    'GET /after-sale/orders ?after',
    'GET /after-sale/orders ?waitsFor',
    'GET /sales/{id}/pick-up-list ?orders',
    'GET /search ?after',
    'PATCH /buyers/{id} texts',
    'POST /after-sale/orders/{id}/mark expectedAmount',
    'POST /buyers/{id}/invitation texts',
    'POST /house/setup/texts perSecond',
    'POST /house/setup/texts privacyUrl',
    'POST /house/setup/texts termsUrl',
    'POST /sales/{id}/arrivals texts',
  ],
  'pages offer closing rules and groups only with the feature `timed_sales`': [
    'GET /sales/{id}/index ?closingGroup',
    'PATCH /auctions/{id} closingGroup',
    'POST /sales/{id}/lots closingGroup',
    'PATCH /sales/{id} extendsAlone',
    'POST /sales extendsAlone',
  ],
  'pages send it only with the feature `interest_notices`': [
    'PATCH /buyers/{id} interestNotices',
    'POST /buyers interestNotices',
  ],
  'pages ask for these only with the feature `delivered_notices`': [
    'GET /auctions ?interest',
    'GET /auctions ?tags',
  ],
  'without `matches` in the response, the page shows no such panel': ['GET /buyers/{id} ?matches'],
  'pages offer it only with the feature `unseen_closes`': ['PATCH /sales/{id} clearMissingBids'],
  'pages offer it only with the feature `advance_bids`': [
    'PATCH /sales/{id} showsAdvanceBids',
    'POST /sales showsAdvanceBids',
  ],
  'pages offer these only with the feature `public_pickup`': [
    'PATCH /sales/{id} showsCollection',
    'POST /sales showsCollection',
    'POST /sales/{id}/copy replace',
    'POST /sales/{id}/copy replace.collection',
    'POST /sales/{id}/copy replace.description',
    'POST /sales/{id}/copy replace.place',
    'POST /sales/{id}/copy replace.showsCollection',
  ],
  'only a deployment with the feature `timed_sales` has lots with a multiplier, or shows the field': [
    'POST /bids multiplier',
    'PATCH /auctions/{id} multiplier',
    'POST /sales/{id}/lots multiplier',
    'POST /auctions/{id}/buy-now multiplier',
    'POST /auctions/{id}/floor-bid multiplier',
    'POST /auctions/{id}/paper-result multiplier',
    'POST /auctions/{id}/written-bid multiplier',
    'POST /purchases/{id}/correction quantity',
  ],
  'the response repeats `status`, and without it the client asks for each lot': [
    'GET /bids ?from',
    'GET /bids ?saleId',
    'GET /bids ?status',
  ],
  'pages read the whole list from a server that names no features': [
    'GET /sales ?current',
    'GET /sales ?newest',
  ],
}

afterEach(() => {
  serverFeatures.value = undefined
  hasLiveReads.value = false
})

function isRefused(route: string, field: string): boolean {
  try {
    refuseNewerFields(route.replace(/^\w+ /, ''), { [field.replace(/\..*/, '')]: true })
    return false
  } catch {
    return true
  }
}

test('COMPAT13: every field or query that an earlier release ignores is refused by the page, or is harmless', () => {
  const current = listRequestFields()
  const unguarded = new Set<string>()
  for (const { version } of keptReleases().filter((one) => hasPart(one.version, 'request-fields'))) {
    const known: typeof current = JSON.parse(readPart(version, 'request-fields').toString())
    for (const [route, fields] of Object.entries(known))
      for (const field of current[route] ?? [])
        if (!fields.includes(field) && !isRefused(route, field)) unguarded.add(`${route} ${field}`)
  }

  expect([...unguarded].sort()).toEqual(Object.values(harmless).flat().sort())
})

test.each([
  ['has not responded', undefined, true, []],
  ['is of 0.7.0', {}, false, ['invoices']],
  ['is of 0.8.0', {}, true, ['invoices', 'one_position']],
  ['is of 0.8.0, in an upgrade', { featuresOff: ['one_position' as const] }, true, ['invoices']],
  ['names its features', { featuresOn: ['one_position'] }, false, ['one_position']],
])('the features of a server that %s', (_, lists, canReadLive, on) => {
  serverFeatures.value = lists
  hasLiveReads.value = canReadLive
  expect((['invoices', 'one_position'] as const).filter((name) => isFeatureOn(name))).toEqual(on)
})

test('COMPAT13: a request to call off a sale never leaves for a server that would sell its lots', async () => {
  const fetch = vi.fn(async () => new Response('{}'))
  const http = new HouseHttp({ ...platform, url: 'http://127.0.0.1', fetch, beforeWrite: refuseNewerFields })
  const callOff = () => http.send('POST', '/sales/gala/close', { withdraw: true })

  serverFeatures.value = {}
  await expect(callOff()).rejects.toThrow('upgrade')
  expect(fetch).not.toHaveBeenCalled()

  serverFeatures.value = { featuresOn: ['one_position'] }
  await callOff()
  expect(fetch).toHaveBeenCalledOnce()
})
