/** A gala in which every guest has a bill, with the open pages of its guests, ten volunteers and a projector. */
import { chunk, range } from 'es-toolkit'
import type { HouseHttp } from '../../clients/core/index.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { OpenPage } from './open-page.ts'

/** Guests bid on the lots after these, which are kept for the timed changes. */
export const reservedLots = 60

export interface Person {
  readonly id: string
  readonly token: string
}

export interface FullRoom {
  readonly url: string
  readonly http: HouseHttp
  readonly saleId: string
  readonly paths: ReturnType<typeof listPaths>
  readonly guests: readonly (Person & { readonly page: OpenPage })[]
  readonly pages: readonly OpenPage[]
}

export const billPath = ({ id }: Person): string => `/buyers/${id}/bills`

function listPaths(saleId: string, invoiceId: string, history: string) {
  const sale = `/sales/${saleId}`
  return {
    sale,
    home: '/sales',
    index: `${sale}/index`,
    noBids: `${sale}/index?show=unbid`,
    ownBids: '/bids?limit=1000',
    /** The same list, under a path that only the first guest reads. */
    leadersBids: '/bids',
    door: `${sale}/door?q=`,
    guestList: `${sale}/paddles?limit=1000`,
    laterGuests: `${sale}/paddles?limit=1000&after=1000`,
    invoice: `/invoices/${encodeURIComponent(invoiceId)}`,
    balances: '/debtors',
    history,
    catalogue: `${sale}/catalogue?limit=1000`,
    prices: `${sale}/lots?limit=1000`,
    progress: `${sale}/progress`,
  }
}

async function mapInBatches<Item, Result>(
  items: readonly Item[],
  act: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = []
  for (const batch of chunk(items, 50)) results.push(...(await Promise.all(batch.map(act))))
  return results
}

/** A history grows on its last page. */
async function findLastPage(http: HouseHttp, first: string, path = first): Promise<string> {
  const { next } = await http.get<{ next?: string }>(path)
  return next === undefined ? path : findLastPage(http, first, `${first}&after=${next}`)
}

async function createSale(http: HouseHttp, lotCount: number): Promise<string> {
  const terms = { title: 'Gala', mode: 'silent', closesAt: Date.now() + 7_200_000 }
  const { id } = await http.send<{ id: string }>('POST', '/sales', terms)
  const lots = range(1, lotCount + 1).map((lot) => ({
    lot: String(lot),
    title: `Gift ${lot}`,
    openingBid: 5_000,
  }))
  for (const batch of chunk(lots, 50)) await http.send('POST', `/sales/${id}/lots/batch`, { lots: batch })
  return id
}

function openStaffPages(url: string, http: HouseHttp, paths: FullRoom['paths']): Promise<OpenPage[]> {
  const { sale } = paths
  const desks = [
    { job: 'door', own: [paths.door] },
    { job: 'manager', own: [paths.guestList, paths.laterGuests] },
    { job: 'cashier', own: [`${sale}/checkout?q=`, `${sale}/till`, paths.invoice] },
    { job: 'manager', own: [paths.balances, paths.history] },
    { job: 'manager', own: [paths.catalogue, paths.prices, paths.progress] },
  ]
  const projector = { job: 'clerk', own: [paths.progress, `${sale}/evening`] }

  return mapInBatches([...desks, ...desks, projector], async ({ job, own }) => {
    const { code, id } = await http.send<{ code: string; id: string }>('POST', '/staff', {
      name: job,
      role: 'volunteer',
    })
    await http.send('PUT', `${sale}/staff/${id}`, { jobs: [job] })
    const { token } = await houseHttp(url).send<Person>('POST', '/sign-in/redeem', { code })
    return OpenPage.open(url, token, ['/sign-in', '/incidents', '/payment-problems', sale, ...own])
  })
}

export async function fillRoom(
  url: string,
  operatorToken: string,
  guestCount: number,
  lotCount: number,
): Promise<FullRoom> {
  const http = houseHttp(url, operatorToken, 3)
  const saleId = await createSale(http, lotCount)
  const sale = `/sales/${saleId}`

  const people = await mapInBatches(range(guestCount), async (at) => {
    const person = await houseHttp(url).send<Person>('POST', '/buyers', {
      name: `Guest ${at}`,
      sale: { id: saleId },
    })
    await http.send('POST', `${sale}/donations`, { bidderId: person.id, amount: 50_000 })
    return person
  })
  const { invoices } = await http.send<{ invoices: [{ id: string }] }>('POST', `${sale}/invoices`, {
    bidderId: people[0]?.id,
  })
  const invoiceId = invoices[0].id
  const paths = listPaths(saleId, invoiceId, await findLastPage(http, `${sale}/history?limit=1000`))

  const everyPage = ['/sign-in', sale, `${sale}/paddle?brief=true`, `${sale}/evening`, `${sale}/giving`]
  const screens = [paths.ownBids, paths.home, paths.noBids, ...range(7).map(() => paths.index)]
  const guests = await mapInBatches([...people.entries()], async ([at, person]) => {
    const own = [billPath(person), at === 0 ? paths.leadersBids : (screens[at % screens.length] as string)]
    return { ...person, page: await OpenPage.open(url, person.token, [...everyPage, ...own]) }
  })

  const pages = [...guests.map(({ page }) => page), ...(await openStaffPages(url, http, paths))]
  return { url, http, saleId, paths, guests, pages }
}
