/** Sets the scene of a story: three sales with open lots, a single item, their staff, and guests with paddles and devices. */

import { pick, range } from 'es-toolkit'
import { type Json, receiverUrl } from '../steps.ts'
import { type Guest, guests, type Name, plantedReserve } from './cast.ts'
import type { Move } from './moves.ts'
import type { Stage } from './stage.ts'

/** Who has a paddle in each sale. `spring` is a live sale, and `market` belongs to the independent seller. */
export const guestsBySale: Readonly<Record<string, readonly Guest[]>> = {
  gala: guests,
  spring: ['ann', 'bob', 'cy'],
  market: ['ann', 'cy'],
}

const jobs = { vera: ['door', 'clerk'], carl: ['cashier'] }
const charges = { premium: [{ from: 0, basisPoints: 2_000 }], taxBasisPoints: 1_000 }
const liveTerms = { mode: 'live', deposit: { least: 1_000, multiple: 1_000 } }

/** The stories of a round share a server, whose list of staff has a limit. */
const earlierStaffMax = 60

export const allSales: readonly string[] = Object.keys(guestsBySale)

/** Each sale costs reads after every move. A merge reaches all of them. */
export const listNeededSales = (moves: readonly Move[]): string[] =>
  allSales.filter(
    (one) => one === 'gala' || moves.some(({ name, sale }) => sale === one || name === 'mergePeople'),
  )

export interface Scenery {
  readonly sales: readonly string[]
  readonly showsAdvanceBids: boolean
}

export async function setScene(stage: Stage, { sales, showsAdvanceBids }: Scenery): Promise<void> {
  const { cast } = stage
  async function must(
    as: Name | undefined,
    path: string,
    body: Json | undefined,
    method = 'POST',
  ): Promise<Json> {
    const reply = await stage.send(as, method, path, body)
    if (reply.status >= 400) throw new Error(`The opening failed at ${path}: ${JSON.stringify(reply.body)}`)
    return reply.body
  }
  const addDevice = (holder: Name, { token }: Json): void =>
    void cast.keys.push({ kind: 'device', secret: token, holder, subject: cast.findId(holder) })

  await must('olga', '/house', { paymentDays: 30 })
  // The fee makes Sol an independent seller. The house's own sales bear none.
  await must('olga', '/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  const { staff } = await must('olga', '/staff', undefined, 'GET')
  if (staff.length > earlierStaffMax)
    for (const { id } of staff) await must('olga', `/staff/${id}`, undefined, 'DELETE')
  for (const name of ['omar', 'vera', 'carl'] as const) {
    const role = name === 'omar' ? 'operator' : 'seller'
    const { code, id } = await must('olga', '/staff', { name: cast.describe(name).name, role })
    cast.ids.set(name, id)
    addDevice(name, await must(undefined, '/sign-in/redeem', { code }))
  }
  cast.ids.set('sol', `seller-${cast.serial}-x`)
  addDevice('sol', await must('olga', '/tokens', { subject: cast.findId('sol'), roles: ['seller'] }))

  for (const guest of guests) {
    const { phone, postalAddress } = cast.listSecrets(guest)
    const details = { ...cast.describe(guest), phone, postalAddress }
    if (guest === 'dee') {
      cast.ids.set(guest, (await must('olga', '/people', { ...details, allowDuplicate: true })).id)
      continue
    }
    const endpoint = `${receiverUrl}/${cast.serial}/${guest}`
    const registered = await must(undefined, '/buyers', { ...details, endpoint })
    cast.ids.set(guest, registered.id)
    addDevice(guest, registered)
    addDevice(guest, await must(guest, '/tokens/renew', {}))
    await must('olga', `/buyers/${registered.id}`, { email: details.email, vouch: true }, 'PATCH')
  }

  const commission = { bands: [{ from: 0, basisPoints: 1_500 }] }
  const outsider = { name: `Consignor ${cast.serial}`, email: `consignor.${cast.serial}@example.invalid` }
  const codes: Record<string, string> = { gala: `c${cast.serial}`, spring: `b${cast.serial}` }
  const consignor = await must('olga', '/consignors', { ...outsider, code: codes['gala'], commission })
  cast.ids.set('consignor', consignor.id)
  // Bob both buys and sells, so his proceeds can pay his debts.
  await must('olga', '/consignors', { ...cast.describe('bob'), code: codes['spring'], commission })

  const item = { title: cast.createTitle('Clock'), openingBid: 10_000, durationMs: 86_400_000 }
  cast.addSingleItem('single', (await must('olga', '/auctions', item)).id)

  for (const [sale, bidders] of Object.entries(pick(guestsBySale, sales))) {
    const owner = sale === 'market' ? 'sol' : 'olga'
    const isLive = sale === 'spring'
    const { id } = await must(owner, '/sales', {
      title: sale,
      charges,
      ...(isLive && showsAdvanceBids && { showsAdvanceBids, allowsLowerMaximum: true }),
      ...(isLive ? liveTerms : { allowsLowerMaximum: true, extendsAlone: true }),
    })
    cast.addSale(sale, id)
    const lots = range(1, 6).map((lot) => ({
      lot: String(lot),
      title: cast.createTitle(lot === 5 ? 'Painting' : 'Clock'),
      openingBid: lot === 2 ? 2_500 : 10_000,
      multiplier: lot === 2 ? 4 : undefined,
      durationMs: isLive ? undefined : 86_400_000,
      closingGroup: !isLive && lot <= 2 ? 'Clocks' : undefined,
      item: { fairValue: 3_000 },
      reserve: lot === 5 ? plantedReserve : undefined,
      private: owner === 'olga' ? { consignor: codes[sale] } : undefined,
    }))
    await must(owner, `/sales/${id}/lots/batch`, { lots })
    for (const guest of bidders)
      await (guest === 'dee'
        ? must('olga', `/sales/${id}/paddles`, { bidderId: cast.findId(guest), status: 'approved' })
        : must(guest, `/sales/${id}/paddle`, {}))
    // With their own limit, guests can bid whether or not a story has them pay a deposit.
    for (const guest of isLive ? bidders : [])
      await must(owner, `/sales/${id}/paddles`, {
        bidderId: cast.findId(guest),
        status: 'approved',
        limit: 100_000_000,
      })
    if (sale !== 'gala') continue
    await must('olga', `/sales/${id}/giving`, { donations: true }, 'PATCH')
    for (const [name, given] of Object.entries(jobs))
      await must('olga', `/sales/${id}/staff/${cast.findId(name)}`, { jobs: given }, 'PUT')
    await must('olga', `/sales/${id}/staff/${cast.manager.subject}`, { jobs: ['manager'] }, 'PUT')
    await stage.deployment.findToken(cast.manager)
  }
}
