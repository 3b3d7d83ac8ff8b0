import { expect, it, onTestFinished } from 'vitest'
import { ann, bob, house, openOneHouse, seller } from '../../server/testing/one-house.ts'
import { layOutLots } from '../spreadsheets/catalogue/export-lots.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

openOneHouse()

it('a lot gets a second chance, is corrected, voided and listed again from the command line', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const run = async (token: string, ...argv: string[]) => {
    const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: folder.path, MARTILLO_TOKEN: token }
    const { stderr, stdout } = await startVerb(argv, env).ended
    return stdout + stderr
  }
  const post = (path: string, body: object, token = seller) => house.ask(path, { token, body })
  const sale = String((await post('/sales', { title: 'Clocks' })).body['id'])
  const lot = `${sale}:1`
  await post(`/sales/${sale}/lots`, { lot: '1', title: 'A clock', openingBid: 1_000, durationMs: 3_600_000 })
  for (const token of [ann, bob]) await post(`/sales/${sale}/paddle`, {}, token)
  await post('/bids', { auctionId: lot, amount: 1_500, kind: 'max' }, ann)
  await post('/bids', { auctionId: lot, amount: 100_000, kind: 'exact' }, bob)
  await post(`/auctions/${lot}/close`, {})

  expect(await run(seller, 'lot', 'second-chance', lot)).toMatch(/ann.*price +\D*10\.00/s)
  const offer = JSON.parse(await run(seller, 'lot', 'second-chance', lot, '--send', '--json'))
  expect(await run(ann, 'offer', 'accept', offer.id)).toMatch(/status +accepted/)
  expect(await run(bob, 'bids', '--won')).toContain('nothing won yet')
  expect(await run(seller, 'lot', 'correct', lot, '--price', '12', '--reason', 'Agreed')).toContain(
    'new purchase',
  )
  expect(await run(ann, 'bids', '--won')).toContain('12.00')
  expect(await run(seller, 'sale', 'exempt', sale, 'ann')).toContain('ann is exempt')
  expect(await run(seller, 'sale', 'merge-paddles', sale, '1', '2', '--reason', 'Twice')).toContain(
    'paddle 2: 1',
  )
  expect(await run(seller, 'lot', 'hold', lot, '--reason', 'Chipped')).toContain('is on hold')
  expect(await run(seller, 'lot', 'hold', lot, '--lift')).toContain('has no hold by staff')
  expect(await run(seller, 'lot', 'void', lot, '--reason', 'Not paid')).toContain('voided')
  expect(await run(seller, 'lot', 'offer', lot, '9', '--paddle', '2')).toContain('open until')
  expect(await run(seller, 'lot', 'relist', lot)).toContain(`${lot}A`)
  expect(await run(seller, 'offer', 'list', sale)).toMatch(/withdrawn.*accepted/s)
})

it('a merged person accepts a round sum unless they are blocked, and the export keeps the multiplier', async () => {
  const post = (path: string, body: object, token = house.operatorToken) => house.ask(path, { token, body })
  const sale = String((await post('/sales', { title: 'Wine' })).body['id'])
  const lot = `${sale}:1`
  await post(`/sales/${sale}/lots`, {
    lot: '1',
    title: 'Rioja',
    openingBid: 3_000,
    multiplier: 12,
    durationMs: 3_600_000,
  })
  async function register() {
    const { body } = await house.ask('/buyers', { body: { name: 'Cy' } })
    await post(`/sales/${sale}/paddle`, {}, String(body['token']))
    return { id: String(body['id']), token: String(body['token']) }
  }
  const kept = await register()
  const duplicate = await register()
  await post(`/auctions/${lot}/close`, {})
  const offer = await post(`/auctions/${lot}/offers`, { bidderId: duplicate.id, price: 50_000 })
  expect(await post(`/buyers/${kept.id}/merge`, { duplicateId: duplicate.id })).toMatchObject({ status: 200 })
  const accept = (token: string) => post(`/offers/${offer.body['id']}/answer`, { accept: true }, token)

  expect(await accept(ann)).toMatchObject({ status: 404 })
  await post('/blocks', { bidderId: kept.id, blocked: true })
  expect((await accept(kept.token)).body).toMatchObject({ code: 'bidder_blocked' })
  await post('/blocks', { bidderId: kept.id, blocked: false })
  expect((await accept(kept.token)).body).toMatchObject({ status: 'accepted' })
  const purchases = await house.ask(`/sales/${sale}/purchases`, { token: house.operatorToken })
  expect(purchases.body).toMatchObject({ purchases: [{ payerId: kept.id, hammerPrice: 50_000 }] })

  const { headings, rows } = layOutLots([Object((await house.ask(`/auctions/${lot}`)).body)])
  expect([...rows][0]?.[headings.indexOf('times the money')]).toBe(12)
})
