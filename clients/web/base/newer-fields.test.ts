import { afterEach, expect, test, vi } from 'vitest'
import type { PageFeature } from '../../../protocol/http/page-answers.ts'
import { lastRelease, readPart } from '../../../tests/support/releases.ts'
import { listRequestFields } from '../../../tests/support/request-fields.ts'
import { apiOf } from '../../core/api/index.ts'
import { HouseHttp } from '../../core/index.ts'
import { platform } from '../../core/platform.ts'
import { featuresOn } from './features.ts'
import { type NewerField, refuseNewerFields } from './newer-fields.ts'

const itemMembers = [
  'description',
  'estimate',
  'estimate.high',
  'estimate.low',
  'images',
  'images.alt',
  'images.height',
  'images.thumbnail',
  'images.url',
  'images.width',
  'provenance',
]

/** The newer fields and queries that the previous release may ignore, by the reason why no page suffers from that. */
const harmless: Record<string, readonly string[]> = {
  'A page sends it only after a refusal that the previous release does not give': [
    'POST /auction/{id}/cancel unlessReconnecting',
    'POST /auctions/{id}/cancel unlessReconnecting',
    'POST /auctions/{id}/paper-result unlessReconnecting',
    'POST /sales/{id}/close unlessReconnecting',
    'PATCH /consignors/{id} lotsFollow',
    'PATCH /auctions/{id} voidWrittenBids',
    'PATCH /sales/{id} voidWrittenBids',
  ],
  'A page sends it only if a response had it, and the previous release returns none': [
    'POST /sales/{id}/results/import tally',
    'POST /sales/{id}/lots/batch lots.changesConsignor',
    'PATCH /auctions/{id} changesConsignor',
  ],
  'A page sends it only for a stuck event, which no server lists before the upgrade is finished': [
    'POST /marketplace/webhooks skip',
  ],
  'The previous release still revokes the person whom the page named': ['POST /tokens/revoke matchedBy'],
  'The previous release stores the whole `item`, although it does not describe its members': [
    'POST /auctions',
    'PATCH /auctions/{id}',
    'POST /sales/{id}/lots',
  ].flatMap((route) => itemMembers.map((member) => `${route} item.${member}`)),
  'No page sends it': [
    'PUT /sales/{id}/staff/{subject} asId',
    'POST /auctions/{id}/close unlessReconnecting',
    'POST /sales/{id}/results/import unlessReconnecting',
  ],
  'The previous release cancels the same orders without it': [
    'POST /orders/batch requests.requestKey',
    'POST /orders/cancel-all requestKey',
  ],
}

afterEach(() => {
  featuresOn.value = undefined
})

function isRefused(route: string, field: string): boolean {
  try {
    refuseNewerFields(route.replace(/^\w+ /, ''), { [field.replace(/\..*/, '')]: true })
    return false
  } catch {
    return true
  }
}

test('COMPAT13: every field or query that the previous release ignores is refused by the page, or is harmless', () => {
  const current = listRequestFields()
  const known: typeof current = JSON.parse(readPart(lastRelease().version, 'request-fields').toString())
  const unguarded = Object.entries(known).flatMap(([route, fields]) =>
    (current[route] ?? [])
      .filter((field) => !fields.includes(field) && !isRefused(route, field))
      .map((field) => `${route} ${field}`),
  )

  expect(unguarded.sort()).toEqual(Object.values(harmless).flat().sort())
})

test('COMPAT13: a write with a newer field leaves only after the server has named its feature', async () => {
  const fields: NewerField[] = [[/\/close$/, 'withdraw', 'calling_off' as PageFeature]]
  const fetch = vi.fn(async () => new Response('{}'))
  const beforeWrite = (path: string, body: unknown) => refuseNewerFields(path, body, fields)
  const http = new HouseHttp({ ...platform, url: 'http://127.0.0.1', fetch, beforeWrite })
  const callOff = () => http.send('POST', '/sales/gala/close', { withdraw: true })

  await expect(callOff()).rejects.toThrow('upgrade')
  await expect(apiOf(http).closeSale({ id: 'gala', body: { withdraw: true } })).rejects.toThrow('upgrade')
  featuresOn.value = ['another_feature']
  await expect(callOff()).rejects.toThrow('upgrade')
  expect(fetch).not.toHaveBeenCalled()

  featuresOn.value = ['calling_off']
  await callOff()
  expect(fetch).toHaveBeenCalledOnce()
})
