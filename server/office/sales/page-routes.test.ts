import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { chunk } from 'es-toolkit'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type Clock, systemClock } from '../../../lib/runtime/clock.ts'
import { pictureBytesMax, uploadBytesMax } from '../../../protocol/limits.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { startLocalQueue, variablesOf } from '../../../tests/support/local-queue.ts'
import { padPng, smallPng as png } from '../../../tests/support/pictures.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { TestHouse } from '../../testing/test-server.ts'

async function open(settings = {}, clock: Clock = systemClock) {
  const pictures = temporaryFolder()
  const house = await TestHouse.open({ settings: { pictures, ...settings }, clock })
  onTestFinished(() => house.close().then(() => removeFolder(pictures)))
  const seller = await house.tokenFor('sam', 'seller')
  const upload = (body: Uint8Array | string, token = seller) =>
    house.ask('/pictures', { token, body, headers: { 'content-type': 'text/html' } })
  const remove = (url: unknown, token = house.operatorToken) =>
    house.ask(String(url), { method: 'DELETE', token })
  return { house, pictures, remove, seller, upload }
}

describe('pictures', () => {
  it('PICTURE1 are stored once, and served as what they are, whatever the uploader said', async () => {
    const { house, pictures, remove, seller, upload } = await open()
    const bytes = padPng(pictureBytesMax)
    const { body } = await upload(bytes)
    expect(body).toMatchObject({ width: 192, height: 192 })
    expect((await upload(bytes)).body).toEqual(body)
    expect(readdirSync(pictures)).toHaveLength(1)
    const served = await fetch(`${house.server.url}${body['url']}`)
    expect(Object.fromEntries(served.headers)).toMatchObject({
      'content-type': 'image/png',
      'x-content-type-options': 'nosniff',
    })
    expect(Buffer.from(await served.arrayBuffer()).equals(bytes)).toBe(true)
    expect((await remove(body['url'], seller)).status).toBe(403)
    expect((await remove(body['url'])).status).toBe(204)
    expect((await house.ask(String(body['url']))).status).toBe(404)
  })

  it('PICTURE2 are refused from strangers and bidders, and when they are not pictures or too large', async () => {
    const { house, pictures, remove, upload } = await open()
    expect((await house.ask('/pictures', { body: png })).status).toBe(401)
    expect((await upload(png, await house.tokenFor('ann', 'bidder'))).status).toBe(403)
    expect((await upload(padPng(uploadBytesMax + 1))).status).toBe(413)
    const bomb = Buffer.from(png)
    for (const offset of [16, 20]) bomb.writeUInt32BE(10_000, offset)
    const emptyJpeg = Buffer.concat([Buffer.from('ffd8ff', 'hex')], pictureBytesMax)
    for (const body of [
      '',
      '<svg width="1" height="1" onload="alert(1)"/>',
      png.subarray(0, 14),
      bomb,
      emptyJpeg,
    ])
      expect((await upload(body)).body['code']).toBe('field_invalid')
    expect(readdirSync(pictures)).toEqual([])
    const outside = `/pictures/uploads/${encodeURIComponent(join('../../../..', house.dataDir, 'operator.token'))}`
    expect([(await house.ask(outside)).status, (await remove(outside)).status]).toEqual([404, 404])
    // The larger bound is for this operation only.
    expect((await house.ask('/buyers', { body: padPng(100_000) })).status).toBe(413)
  })

  it('PICTURE3 are bounded for each seller, for the folder, and for each reader', async () => {
    const { house, remove, upload } = await open({
      pictureBytesPerDay: pictureBytesMax,
      picturesFolderBytesMax: pictureBytesMax,
      bytesBurst: 6_000_000,
      bytesPerSecond: 1_024,
    })
    const { url } = (await upload(padPng(1_500_000))).body
    expect((await upload(padPng(1_000_000))).status).toBe(429)
    expect((await upload(padPng(1_000_000), house.operatorToken)).body['code']).toBe('limit_exceeded')
    const reads = await Promise.all([1, 2, 3, 4, 5].map(() => house.ask(String(url))))
    expect(new Set(reads.map(({ status }) => status))).toEqual(new Set([200, 429]))
    await remove(url)
    expect((await upload(padPng(1_000_000), house.operatorToken)).status).toBe(201)
  })

  it('PICTURE4 are shared between servers through S3, whose failure is a 503', async () => {
    const local = await startLocalQueue()
    onTestFinished(() => local.stop().then(() => void vi.unstubAllEnvs()))
    for (const [name, value] of Object.entries(variablesOf(local))) vi.stubEnv(name, value)
    const settings = { pictures: 's3://lots/spring', picturesS3Endpoint: local.endpoint }
    const one = await open(settings)
    const other = await open(settings)
    expect((await one.upload(png)).status).toBe(503)
    const headers = { authorization: `Credential=${local.credentials.accessKeyId}/` }
    await fetch(`${local.endpoint}/lots`, { method: 'PUT', headers })
    const { url } = (await one.upload(png)).body
    expect(Buffer.from(await (await fetch(`${other.house.server.url}${url}`)).arrayBuffer())).toEqual(png)
    await other.remove(url)
    expect((await one.house.ask(String(url))).status).toBe(404)
  })
})

it('SIGNIN1 a code works once, not through a proxy, and for ten minutes', async () => {
  let aheadMs = 0
  const { house, seller } = await open({}, { ...systemClock, nowMs: () => Date.now() + aheadMs })
  const create = (token = house.operatorToken) => house.ask('/sign-in/codes', { token, body: {} })
  const redeem = (body: unknown, headers = {}) => house.ask('/sign-in/redeem', { body, headers })
  expect((await create(seller)).status).toBe(403)
  const { body: code } = await create()
  const { body: late } = await create()
  expect((await redeem(code, { 'x-forwarded-for': '127.0.0.1' })).status).toBe(401)
  const answers = await Promise.all([redeem(code), redeem(code)])
  expect(answers.flatMap(({ body }) => body['token'] ?? [])).toEqual([house.operatorToken])
  aheadMs = 600_000
  expect((await redeem(late)).status).toBe(401)
})

it('PAGE1 a link preview has title, text and picture, and no markup of the seller', async () => {
  const { house } = await open({ publicUrl: 'https://example.com/sales' })
  const item = { description: '**Old** "><script>', images: [{ url: '/pictures/clock.png' }] }
  const id = await house.createAuction({ title: '</title><script>', item })
  const { text } = await house.ask(`/share/${id}`)
  expect(text).not.toContain('<script')
  expect(text).toContain('"og:description" content="Old &#34;&#62;')
  expect(text).toContain('"og:image" content="https://example.com/sales/pictures/clock.png"')
  expect(text).toContain(`url=https://example.com/sales/#/auction/${id}"`)
  expect((await house.ask('/share/none')).status).toBe(404)
})

it('PAGE1 a sale has a link preview with the organisation’s name and logo, and a draft has none', async () => {
  const { house, seller } = await open()
  const site = { organisationName: 'Friends <b>', logo: '/pictures/logo.png' }
  await house.ask('/house', { token: house.operatorToken, body: site })
  const create = async (body: object) => (await house.ask('/sales', { token: seller, body })).body['id']
  const id = await create({ title: 'Gala', description: 'An *evening*' })
  const { text } = await house.ask(`/sales/${id}/share`)
  expect(text).toContain('"og:site_name" content="Friends &#60;b&#62;"')
  expect(text).toContain('"og:description" content="An evening"')
  expect(text).toContain('"og:image" content="../../pictures/logo.png"')
  expect(text).toContain(`url=../../#/sale/${id}"`)
  const draft = await create({ title: 'Secret', draft: true })
  expect((await house.ask(`/sales/${draft}/share`)).status).toBe(404)
})

it('PAGE2 a profile is for its buyer and operators, servers and dead letters for operators', async () => {
  const { house } = await open()
  const ann = await house.tokenFor('ann', 'bidder')
  const bob = await house.tokenFor('bob', 'bidder')
  await house.ask('/buyers', { token: ann, body: { name: 'Ann' } })
  const statuses = (path: string) =>
    Promise.all(
      [ann, bob, house.operatorToken].map(async (token) => (await house.ask(path, { token })).status),
    )
  expect(await statuses('/buyers/ann')).toEqual([200, 403, 200])
  for (const path of ['/house/servers', '/dead-letters'])
    expect(await statuses(path)).toEqual([403, 403, 200])
})

it('PAGE8 a search reads a bounded part for each page, and misses nothing', async () => {
  const { house } = await open()
  const item = {
    description: 'Un violín de Cremona',
    images: [{ url: '/pictures/a.jpg', thumbnail: '/pictures/b.jpg' }],
  }
  const id = await house.createAuction({ item, currency: 'EUR' })
  for (let at = 0; at < 12; at++) await house.createAuction(at % 2 === 0 ? { item } : { currency: 'EUR' })
  const path = '/auctions?q=cremona+VIOLIN&currency=EUR&limit=1&item=picture&order=newest'
  const { auctions, next } = (await house.ask(path)).body
  expect(auctions).toEqual([])
  expect((await house.ask(`${path}&after=${encodeURIComponent(String(next))}`)).body['auctions']).toEqual([
    expect.objectContaining({ id, item: { images: [{ url: '/pictures/b.jpg' }] } }),
  ])
})

it('PAGE8 a search lists the lot’s number first, then whole words, then parts, at any page size', async () => {
  const { house } = await open()
  const token = house.operatorToken
  const { id } = await house.call(token, 'createSale', { body: { title: 'A sale' } })
  const titles = ['Spring 1905', 'Ring, size 5', 'Earrings', 'A rug', 'A ring']
  for (const [at, title] of titles.entries()) {
    const body = { lot: String(at + 1), title, openingBid: 100, durationMs: 3_600_000 }
    await house.ask(`/sales/${id}/lots`, { token, body })
  }
  async function search(query: object): Promise<string[]> {
    const found: string[] = []
    let after: string | undefined
    do {
      const page = await house.call(token, 'listAuctions', { query: { ...query, ...(after && { after }) } })
      found.push(...page.auctions.map(({ title }) => title))
      after = page.next
    } while (after !== undefined)
    return found
  }

  for (const query of [{ limit: 1 }, { limit: 3, order: 'closing' }, {}]) {
    expect(await search({ q: 'ring', ...query })).toEqual([
      'Ring, size 5',
      'A ring',
      'Spring 1905',
      'Earrings',
    ])
    expect(await search({ q: '5', ...query })).toEqual(['A ring', 'Ring, size 5', 'Spring 1905'])
  }
  expect(await search({ q: 'ring', order: 'newest' })).toEqual([
    'A ring',
    'Ring, size 5',
    'Earrings',
    'Spring 1905',
  ])
})

describe('public answers', () => {
  it('PAGE12 count the sockets that watch an English auction, and no other', async () => {
    const { house } = await open()
    const ids = [await house.createAuction(), await house.createAuction({ format: 'sealed' })]
    for (const client of [await house.client(), await house.client()])
      for (const auctionId of ids) await client.ask({ type: 'subscribe', auctionId })
    const answers = await Promise.all([...ids, 'none'].map((id) => house.ask(`/auctions/${id}/watchers`)))
    expect(answers.map(({ body }) => body['code'] ?? body)).toEqual([
      { watchers: 2 },
      {},
      'auction_not_found',
    ])
  })

  it('HTTP33 are compressed when they are long and the client accepts it, and private ones never', async () => {
    const { house } = await open()
    const ids: string[] = []
    while (ids.length < 40) ids.push(await house.createAuction())
    const get = (path: string, accepted: string) =>
      fetch(house.server.url + path, {
        headers: { 'accept-encoding': accepted, authorization: `Bearer ${house.operatorToken}` },
      })
    const zipped = await get('/auctions', 'br, gzip')
    const plain = await get('/auctions', 'gzip;q=0')
    expect([zipped, plain].map(({ headers }) => headers.get('content-encoding'))).toEqual(['gzip', null])
    for (const { headers } of [zipped, plain]) expect(headers.get('vary')).toContain('Accept-Encoding')
    const text = await plain.text()
    expect(await zipped.text()).toBe(text)
    expect(Number(zipped.headers.get('content-length'))).toBeLessThan(text.length / 5)
    expect((await get(`/auctions/${ids[0]}`, 'gzip')).headers.get('content-encoding')).toBeNull()
    for (const auctionId of ids)
      await house.ask(`/auctions/${auctionId}/cancel`, { token: house.operatorToken, body: {} })
    const acts = await get('/streams/house', 'gzip')
    expect((await acts.text()).length).toBeGreaterThan(4_096)
    expect(acts.headers.get('content-encoding')).toBeNull()
  })
})

it('PAGE8 in a long list, ranking empties no first page, and paging finds each match once', async () => {
  const { house } = await open()
  const token = house.operatorToken
  const { id } = await house.call(token, 'createSale', { body: { title: 'A sale' } })
  const special: Record<number, string> = { 3: 'Spring 1900', 5: 'Earrings', 950: 'A ring', 1150: 'Ring' }
  const titles = Array.from({ length: 1_200 }, (_, at) => special[at + 1] ?? 'A rug')
  const lots = titles.map((title, at) => ({
    lot: `${at + 1}`,
    title,
    openingBid: 100,
    durationMs: 3_600_000,
  }))
  for (const batch of chunk(lots, 100))
    expect((await house.ask(`/sales/${id}/lots/batch`, { token, body: { lots: batch } })).status).toBe(200)

  async function readPages(query: object): Promise<number[][]> {
    const pages: number[][] = []
    let after: string | undefined
    do {
      const page = await house.call(token, 'listAuctions', { query: { ...query, ...(after && { after }) } })
      pages.push(page.auctions.map((auction) => Number(lotOfId(auction.id)?.number)))
      after = page.next
    } while (after !== undefined)
    return pages
  }

  for (const order of [{}, { order: 'closing' }]) {
    expect(await readPages({ q: 'earr', ...order })).toEqual([[5], []])
    expect(await readPages({ q: '1900', ...order })).toEqual([[3], []])
    expect(await readPages({ q: 'ring', ...order })).toEqual([[950, 3, 5], [1150]])
    expect(await readPages({ q: 'ring', limit: 1, ...order })).toEqual([[950], [1150], [3], [5], []])
    expect((await readPages({ q: '190', ...order }))[0]).toEqual([190, 3])
  }

  for (const limit of [70, 1_000]) {
    const pages = await readPages({ q: 'r', limit })
    expect(pages[0]).toHaveLength(limit)
    expect(pages.flat()).toEqual(titles.map((_, at) => at + 1))
  }

  // A program may be halfway through a search when its server is upgraded.
  const { next } = await house.call(token, 'listAuctions', { query: { limit: 4 } })
  const rest = await house.call(token, 'listAuctions', { query: { q: 'ring', after: String(next) } })
  expect(rest.auctions.map(({ title }) => title)).toEqual(['A ring', 'Earrings'])
})
