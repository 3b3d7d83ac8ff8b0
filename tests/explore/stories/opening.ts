/** Sets the scene of a story: three sales with open lots, a single item, their staff, and guests with paddles and devices. */

import { pick, range, without } from 'es-toolkit'
import { type Json, receiverUrl } from '../steps.ts'
import { type Cast, type Guest, guests, type Name, plantedReserve } from './cast.ts'
import type { Move } from './moves.ts'
import { type SetUp, usualSetUp } from './set-ups.ts'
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
  readonly setUp: SetUp
}

/** Returns the scenery in which these moves were drawn or written. */
export const findScenery = (moves: readonly Move[], sales: readonly string[]): Scenery => ({
  sales,
  showsAdvanceBids: moves.some(({ showsAdvanceBids }) => showsAdvanceBids),
  setUp: { ...usualSetUp, ...moves.find(({ setUp }) => setUp)?.setUp },
})

type Send = (as: Name | undefined, path: string, body: Json | undefined, method?: string) => Promise<Json>

/** Returns a function that sends a request which must succeed, and resolves with the response's body. */
function insistOn(stage: Stage): Send {
  return async (as, path, body, method = 'POST') => {
    const reply = await stage.send(as, method, path, body)
    if (reply.status >= 400) throw new Error(`The opening failed at ${path}: ${JSON.stringify(reply.body)}`)
    return reply.body
  }
}

function addDevice({ cast }: Stage, holder: Name, { token }: Json): void {
  cast.keys.push({ kind: 'device', secret: token, holder, subject: cast.findId(holder) })
}

/** Gives a person an id and a token, in one of the three ways in which a house can do that. */
async function signIn(
  stage: Stage,
  name: Name,
  way: SetUp['clerks'],
  roles: readonly string[],
): Promise<void> {
  const { cast, deployment } = stage
  const must = insistOn(stage)
  const subject = `user-${cast.serial}-${name}`

  if (way === 'invited') {
    const { code, id } = await must('olga', '/staff', { name: cast.describe(name).name, role: roles[0] })
    cast.ids.set(name, id)
    addDevice(stage, name, await must(undefined, '/sign-in/redeem', { code }))
  } else if (way === 'plain') {
    cast.ids.set(name, subject)
    addDevice(stage, name, await must('olga', '/tokens', { subject, roles }))
  } else {
    const token = deployment.services.authority.token({
      sub: subject,
      roles,
      iat: Math.floor(Date.now() / 1_000),
    })
    cast.ids.set(name, `ext:${subject}`)
    addDevice(stage, name, { token })
  }
}

async function addStaff(stage: Stage): Promise<void> {
  const { clerks, hasTwoRoles, lister } = stage.cast.setUp
  const must = insistOn(stage)
  const { staff } = await must('olga', '/staff', undefined, 'GET')
  if (staff.length > earlierStaffMax)
    for (const { id } of staff) await must('olga', `/staff/${id}`, undefined, 'DELETE')

  const sellerRoles = hasTwoRoles ? ['seller', 'bidder'] : ['seller']
  await signIn(stage, 'omar', lister === 'omar' ? 'provider' : 'invited', ['operator'])
  await signIn(stage, 'vera', clerks, sellerRoles)
  await signIn(stage, 'carl', clerks, sellerRoles)
  await signIn(stage, 'sol', 'plain', sellerRoles)
  if (lister === 'lena') await signIn(stage, 'lena', 'invited', ['seller'])
}

function describeGuest(cast: Cast, guest: Guest): Json {
  const { phone, postalAddress } = cast.listSecrets(guest)
  return { ...cast.describe(guest), phone, postalAddress }
}

/** Dee does not register. Whoever lists the gala puts her on its guest list. */
async function registerGuests(stage: Stage): Promise<void> {
  const { cast } = stage
  const must = insistOn(stage)
  for (const guest of without(guests, 'dee')) {
    const details = describeGuest(cast, guest)
    const endpoint = `${receiverUrl}/${cast.serial}/${guest}`
    const registered = await must(undefined, '/buyers', { ...details, endpoint })
    cast.ids.set(guest, registered.id)
    addDevice(stage, guest, registered)
    const second = cast.setUp.hasTwoRoles
      ? await must('olga', '/tokens', { subject: registered.id, roles: ['bidder', 'seller'] })
      : await must(guest, '/tokens/renew', {})
    addDevice(stage, guest, second)
    await must('olga', `/buyers/${registered.id}`, { email: details.email, vouch: true }, 'PATCH')
  }
}

async function addConsignors(stage: Stage): Promise<void> {
  const { cast } = stage
  const must = insistOn(stage)
  const commission = { bands: [{ from: 0, basisPoints: 1_500 }] }
  const outsider = { name: `Consignor ${cast.serial}`, email: `consignor.${cast.serial}@example.invalid` }
  // Bob both buys and sells, so his proceeds can pay his debts.
  for (const [sale, person] of Object.entries({ gala: outsider, spring: cast.describe('bob') })) {
    const { id } = await must('olga', '/consignors', {
      ...person,
      code: cast.createConsignorCode(sale),
      commission,
    })
    cast.consignorIds.set(sale, id)
    if (person === outsider) cast.ids.set('consignor', id)
  }
}

export async function setScene(stage: Stage, { sales, setUp, showsAdvanceBids }: Scenery): Promise<void> {
  const { cast } = stage
  const must = insistOn(stage)

  await must('olga', '/house', { paymentDays: 30 })
  // Only Sol's sale bears the fee.
  const fee = setUp.hasFee ? { bands: [{ from: 0, basisPoints: 1_000 }] } : null
  await must('olga', '/marketplace/fee', { fee })
  await addStaff(stage)
  await registerGuests(stage)
  await addConsignors(stage)

  const item = { title: cast.createTitle('Clock'), openingBid: 10_000, durationMs: 86_400_000 }
  cast.addSingleItem('single', (await must('olga', '/auctions', item)).id)

  for (const [sale, bidders] of Object.entries(pick(guestsBySale, sales))) {
    const owner = sale === 'market' ? 'sol' : setUp.lister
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
      private: owner === 'sol' ? undefined : { consignor: cast.createConsignorCode(sale) },
    }))
    await must(owner, `/sales/${id}/lots/batch`, { lots })
    if (sale === 'gala') {
      const dee = { ...describeGuest(cast, 'dee'), saleId: id, allowDuplicate: true }
      cast.ids.set('dee', (await must(owner, '/people', dee)).id)
    }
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
    if (owner === 'sol') continue
    for (const [name, given] of Object.entries(jobs))
      await must('olga', `/sales/${id}/staff/${cast.findId(name)}`, { jobs: given }, 'PUT')
    if (sale !== 'gala') continue
    await must('olga', `/sales/${id}/giving`, { donations: true }, 'PATCH')
    await must('olga', `/sales/${id}/staff/${cast.manager.subject}`, { jobs: ['manager'] }, 'PUT')
    await stage.deployment.findToken(cast.manager)
  }
}
