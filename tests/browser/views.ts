/**
 * Every view of the web pages, with sample data. A view counts as shown only when its own content is there,
 * in the requested language.
 *
 * The accessibility test and `npm run tool -- web:shots` both use this list. The server must run with
 * `--after-sale` and simulated providers.
 */

import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { SaleId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import type { Browser, Page } from '../support/browser.ts'
import { call, type House, until } from '../support/processes.ts'
import { vouchFor } from '../support/vouch.ts'

export const screens = { desktop: { width: 1280, height: 900 }, phone: { width: 390, height: 844 } } as const

export interface Look {
  readonly locale: 'en-US' | 'es-PE'
  readonly colorScheme: 'light' | 'dark'
  readonly viewport: { readonly width: number; readonly height: number }
}

/** `clicks`: selectors to click first. */
type View = readonly [name: string, address: string, english: string, spanish: string, ...clicks: string[]]

/** Views by the token of their reader; `''` is a visitor. */
type Views = ReadonlyMap<string, readonly View[]>

const hourMs = 3_600_000
const things = [
  ['clock', 'A ship’s clock in a brass case, by Arnold of London'],
  ['globe', 'A library globe'],
  ['vase', 'A celadon vase'],
  ['violin', 'A Saxon violin with its bow'],
] as const

/** The terms of a lot with pictures, a description and an estimate. */
export function sampleLot(number: number) {
  const [kind, title] = things[(number - 1) % things.length] ?? things[0]
  const images = [1, 2, 3].map((at) => ({ url: `/pictures/demo/${kind}-${at}.svg`, width: 400, height: 300 }))
  const description = {
    en: 'About 1890. **Restored**; see [the condition report](https://example.com).',
    es: 'Hacia 1890. **Restaurado**.',
  }
  const item = {
    images,
    description,
    estimate: { low: 20_000, high: 30_000 },
    provenance: ['Private collection, Lima'],
  }
  return {
    lot: String(number),
    title,
    tags: [kind],
    openingBid: 10_000,
    durationMs: 2 * hourMs + number * 1_000,
    item,
  }
}

/** Adds sample lots 1 to `count`. */
export async function addLots(http: HouseHttp, saleId: SaleId, count: number): Promise<void> {
  let added = 0
  const add = async (): Promise<void> => {
    while (added < count) await apiOf(http).createLot({ id: saleId, body: sampleLot(++added) })
  }
  await Promise.all(Array.from({ length: 32 }, add))
}

export async function tokenFor(house: House, subject: string, role: 'seller' | 'bidder'): Promise<string> {
  const operator = houseHttp(house.url, house.operatorToken())
  if (role === 'seller') await vouchFor(operator, subject)
  return (await operator.issueToken({ subject: subject as SubjectId, roles: [role] })).token
}

async function formatViews(seller: HouseHttp): Promise<readonly View[]> {
  const formats = {
    dutch: { floor: 1_000, fallBy: 100, fallEveryMs: 30_000 },
    sealed: undefined,
    multi_unit: { quantity: 40 },
    reverse: { visibility: 'rank' },
  }
  const views = Object.entries(formats).map(async ([format, formatTerms]): Promise<View> => {
    const terms = { title: 'Forty crates of tulips', openingBid: 8_000, durationMs: hourMs, format }
    const { id } = await seller.createAuction({ ...terms, ...(formatTerms && { formatTerms }) })
    return [format, `auction/${id}`, 'Copy link', 'Copiar enlace']
  })
  return await Promise.all(views)
}

/** The office's editing views. Lot 1 of the published sale has bids. */
async function catalogueViews(seller: HouseHttp, published: SaleId): Promise<readonly View[]> {
  const { id } = await apiOf(seller).createSale({ body: { title: 'Autumn sale', draft: true } })
  await addLots(seller, id, 2)
  const draft = `manage/${id}/catalogue`
  const live = `manage/${published}/catalogue`
  const more = '.page-head .menu-toggle'
  return [
    ['draft', `manage/${id}`, 'Publish the sale', 'Publica el remate'],
    [
      'publish',
      `manage/${id}`,
      'Publish now',
      'Publicar ahora',
      'button:text-matches("^(Publish|Publicar)$")',
    ],
    ['catalogue', live, 'A library globe', 'A library globe'],
    ['more', live, 'Download as CSV', 'como CSV', more],
    ['edit-lot', `edit/${lotIdOf(published, '1')}`, 'This lot has bids', 'Este lote tiene pujas'],
    ['lot-table', live, 'shaded columns', 'columnas sombreadas', more, '.page-head .menu-list > button'],
    ['preview', `sale/${id}`, 'preview of a draft', 'borrador'],
    [
      'edit-sale',
      draft,
      'Cover picture',
      'Foto de portada',
      more,
      '.menu-list > :text-matches("Edit details|Editar los datos")',
    ],
  ]
}

/** A live sale three weeks ahead. */
async function createLiveSale(seller: HouseHttp): Promise<SaleId> {
  const { id } = await apiOf(seller).createSale({
    body: {
      title: 'Winter sale',
      mode: 'live',
      opensAt: Date.now() + 500 * hourMs,
    },
  })
  const { durationMs: _, ...lot } = sampleLot(1)
  await seller.send('POST', `/sales/${id}/lots`, lot)
  return id
}

const listOperatorViews = (soldLotId: string): readonly View[] => [
  ['people', 'office/people', 'People found', 'Personas encontradas'],
  ['staff', 'office/staff', 'You have not invited', 'Aún no has invitado'],
  ['organisation', 'office/organisation', 'Set up e-mail', 'Configurar el correo'],
  ['setup', 'office/setup', 'Mail provider', 'Proveedor de correo'],
  ['ready', 'office/ready', 'Disk space', 'Espacio en disco'],
  ['cluster', 'office/cluster', 'State nodes', 'Nodos de estado'],
  ['house', 'house', 'Outage threshold', 'Umbral de interrupción'],
  ['audit', `audit/${soldLotId}`, 'Export with proofs', 'Exportar con pruebas'],
  ['logs', 'logs', 'server_listening', 'server_listening'],
  ['reports', 'reports', 'No report has run', 'ningún informe'],
]

export async function furnish(house: House): Promise<Views> {
  const operator = houseHttp(house.url, house.operatorToken())
  const sellerToken = await tokenFor(house, 'abe', 'seller')
  const buyerToken = await tokenFor(house, 'ann', 'bidder')
  const abe = houseHttp(house.url, sellerToken)
  const ann = houseHttp(house.url, buyerToken)
  const bob = houseHttp(house.url, await tokenFor(house, 'bob', 'bidder'))
  await ann.registerBuyer({ name: 'Ann', interests: ['clock'] })
  const premium = [{ from: 0, basisPoints: 2_000 }]
  const charges = { premium, taxBasisPoints: 1_800, taxOn: 'premium' as const, feePerLot: 0 }
  const { id } = await apiOf(abe).createSale({
    body: { title: 'Spring sale', place: 'Lima', needsApproval: true, charges },
  })
  await addLots(abe, id, 4)
  for (const [name, status] of [
    ['ann', 'approved'],
    ['bob', 'approved'],
    ['cy', 'waiting'],
  ] as const)
    await apiOf(abe).admitBidder({ id, body: { bidderId: name as SubjectId, status } })
  const first = lotIdOf(id, '1')
  const second = lotIdOf(id, '2')
  for (const [at, bidder] of [bob, ann, bob, ann].entries())
    for (const auctionId of [first, second]) await bidder.placeBid({ auctionId, amount: 12_000 + at * 3_000 })
  await call(house.url, 'PUT', `/buyers/ann/watching/${first}`, { token: buyerToken })
  await abe.manage(second, 'close')
  await until('there is an order', async () => (await ann.saleOrders()).orders.length > 0)
  const order = encodeURIComponent((await ann.saleOrders()).orders[0]?.id ?? '')
  await apiOf(operator).createMarket({ body: { id: 'nyx', feesTo: 'house' } })
  await apiOf(operator).createBook({ body: { id: 'nyx:gold', base: 'GOLD', quote: 'USD', tick: 5 } })
  const ofBuyer: readonly View[] = [
    ['home', '', 'Order books', 'Libros de órdenes'],
    ['list', 'lots', '4 bids', '4 pujas'],
    ['lot', `auction/${first}`, 'Copy link', 'Copiar enlace'],
    ['gallery', `auction/${second}`, 'Zoom', 'Ampliar', '.lot-images a'],
    ['watching', 'watching', '4 bids', '4 pujas'],
    ...(await formatViews(abe)),
    ['sales', 'sales', '4 lots', '4 lotes'],
    ['sale', `sale/${id}?sort=closing`, 'Remaining', 'Pendientes'],
    ['sale-ahead', `sale/${await createLiveSale(abe)}`, 'Starts in 20 days', 'Empieza en 20 días'],
    ['bids', 'bids', 'Your bill', 'Tu total'],
    ['account', 'account', 'Add webhook', 'Añadir webhook', 'summary:has-text("webhooks")'],
    ['order', `order/${order}`, 'Delivered', 'Entregado'],
    ['receipt', `receipt/${second}`, 'Save this receipt', 'Guardar este comprobante'],
    ['verify', 'verify', 'Check the proof', 'Comprobar la prueba'],
    ['markets', 'markets', 'No trades yet', 'Sin operaciones'],
    ['book', 'book/nyx%3Agold', 'Order book', 'Libro de órdenes'],
  ]
  const ofSeller: readonly View[] = [
    ['desk', `desk/${id}`, 'Sell to Paddle 1', 'Vender a Paleta 1'],
    ['room', `room/${id}?EUR=0.9&JPY=150`, '€164', 'Próxima puja'],
    ['run', `manage/${id}/evening`, 'Needs you', 'Por atender'],
    ['giving', `manage/${id}/giving`, 'Enter pledges', 'Anotar aportaciones'],
    ['print', `manage/${id}/print`, 'Table cards', 'Tarjetas de mesa'],
    ['projector', `projector/${id}`, 'Total raised', 'Total recaudado'],
    ['sell', 'sell', 'Title', 'Título'],
    ['office', 'office', 'Your sold items', 'Nuevo remate'],
    ['new-sale', 'office/new-sale', 'More options', 'Más opciones'],
    ['overview', `manage/${id}`, 'Follow the bidding', 'Sigue las pujas'],
    ['history', `manage/${id}/history`, 'Closed a lot', 'Cerró un lote'],
    ['guests', `manage/${id}/guests`, 'People found', 'Personas encontradas'],
    ['person', `manage/${id}/guests/ann`, 'Lots won', 'Lotes ganados'],
    ...(await catalogueViews(abe, id)),
  ]
  return new Map([
    ['', [['sign-in', 'account', 'Your name', 'Tu nombre']]],
    [buyerToken, ofBuyer],
    [sellerToken, ofSeller],
    [house.operatorToken(), listOperatorViews(second)],
  ])
}

/** Shows each view in turn. */
export async function* visit(browser: Browser, url: string, views: Views, look: Look) {
  const page = await browser.newPage({ ...look, reducedMotion: 'reduce' })
  page.setDefaultTimeout(60_000)
  for (const [token, own] of views) {
    if (token !== '') {
      await page.goto(`${url}/#/sign-in/${token}`)
      await page.waitForURL(`${url}/#/`)
      await page.reload()
    }
    for (const [name, address, english, spanish, ...clicks] of own) {
      await page.evaluate("document.querySelector('main')?.replaceChildren()")
      if (address === '' || page.url().endsWith(`#/${address}`)) await page.reload()
      else await page.goto(`${url}/#/${address}`)
      for (const click of clicks) await page.locator(click).first().click()
      const text = page.getByText(look.locale === 'en-US' ? english : spanish)
      await text.filter({ visible: true }).first().waitFor()
      await page.locator('[aria-busy=true]').first().waitFor({ state: 'detached' })
      if (name === 'lot') {
        await page.locator('#bids-title').scrollIntoViewIfNeeded()
        await page.locator('.chart canvas').waitFor()
      }
      await page.evaluate('scrollTo(0, 0)')
      yield { name, page }
    }
  }
  await page.close()
}

interface Violation {
  readonly id: string
  readonly impact: string
  readonly nodes: readonly { readonly target: readonly string[] }[]
}

/** Serious and critical findings of axe, and horizontal overflow. */
export async function findingsOn(page: Page): Promise<readonly string[]> {
  if (await page.evaluate("!('axe' in window)"))
    await page.evaluate(readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8'))
  // Colours that are still fading have the wrong contrast.
  await page.evaluate(
    'for (const one of document.getAnimations()) if (isFinite(one.effect.getComputedTiming().endTime)) one.finish()',
  )
  const violations = await page.evaluate<Violation[]>(
    'axe.run({ resultTypes: ["violations"] }).then((result) => result.violations)',
  )
  const overflow = await page.evaluate<number>('document.documentElement.scrollWidth - innerWidth')
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ target }) => `${id}: ${target.join(' ')}`))
    .concat(overflow > 0 ? [`wider than the screen by ${overflow} px`] : [])
}
