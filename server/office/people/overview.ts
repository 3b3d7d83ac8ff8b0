/**
 * The HTTP handler that describes one person for staff.
 *
 * It joins what the lists of people, paddles, arrivals and money show of that person, each under the permission of its list.
 */

import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type { DoorGuestBody } from '../../../protocol/office/door.ts'
import type { PersonInSale, PersonOverviewBody } from '../../../protocol/office/person-overview.ts'
import type { PaddleBody } from '../../../protocol/sales/sale-answers.ts'
import { type PaddleView, reads, type SaleView } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readActPreview } from '../billing/act-preview.ts'
import { findCustomer } from '../billing/customers/account.ts'
import { addOtherDebts } from '../billing/customers/debtors.ts'
import { readHeldPaddles } from '../directory/account-use.ts'
import { findErasedHolders, pickContact, readPaddleHolders, readPeople } from '../directory/contacts.ts'
import type { DebtSources } from '../directory/debts.ts'
import { Directory } from '../directory/directory.ts'
import { maySeePerson } from '../directory/person-access.ts'
import { type ResolvedPerson, resolvePerson } from '../directory/resolved-person.ts'
import { addCards, staffPaddleBody } from '../sales/sale-bodies.ts'
import { findGuest } from './door/routes.ts'

type Orders = Pick<DebtSources, 'orderDesk'>

interface Place {
  readonly sale: SaleView
  /** Absent for a consignor, and for anybody else who does not bid in the sale. */
  readonly paddle: PaddleView | undefined
}

const heldKinds: readonly string[] = ['bid', 'purchase', 'donation', 'order']

export function overviewHandlers({ orderDesk }: Orders) {
  return { showPerson: (call) => showPerson({ orderDesk }, call) } satisfies Partial<Handlers>
}

const noSuchPerson = (): HttpAnswer =>
  problemAnswer('not_found', { detail: 'there is no such person among those you may see' })

/** A bookkeeper sees people on records of money. A cataloguer sees none. */
const worksWithPeople = (identity: Call['identity'], sale: SaleView): boolean =>
  may(identity, 'paddles.read', sale) || may(identity, 'money.read', sale)

/** The caller's sales in which the person has a paddle, newest first. The remaining id's paddle is preferred. */
async function listPlaces({ cluster, identity }: Call, person: ResolvedPerson): Promise<Place[]> {
  const places = new Map<SaleId, Place>()
  for (const { paddle, sale } of await readHeldPaddles(cluster, person))
    if (!places.has(sale.id) && worksWithPeople(identity, sale)) places.set(sale.id, { sale, paddle })
  return [...places.values()].sort((one, other) => other.sale.madeMs - one.sale.madeMs)
}

async function choosePlace(
  { cluster, identity, query }: Call<HttpQueryOf<'personOverview'>>,
  places: readonly Place[],
): Promise<Place | undefined> {
  const saleId = query.saleId as SaleId | undefined
  const sale = saleId && (await cluster.read(reads.sale, { saleId }))
  if (sale === undefined || !worksWithPeople(identity, sale)) return places[0]
  return places.find((place) => place.sale.id === saleId) ?? { sale, paddle: undefined }
}

/** Finds the person as the door lists them. */
async function findAtDoor(call: Call, place: Place | undefined): Promise<DoorGuestBody | undefined> {
  if (place?.paddle === undefined || !may(call.identity, 'paddles.read', place.sale)) return undefined
  return await findGuest(call, place.sale, place.paddle.bidderId)
}

/** Finds the person as the list of people shows them. */
async function findInDirectory(
  call: Call,
  id: SubjectId,
  place: Place | undefined,
): Promise<DoorGuestBody | undefined> {
  const { cluster, identity } = call
  const listed = place && may(identity, 'paddles.read', place.sale) ? place : undefined
  const directory = new Directory(cluster, identityOf(call), listed?.sale)
  const [person] = await readPeople(cluster, [id])
  if (person === undefined) return undefined

  const entries = (await maySeePerson(cluster, identityOf(call), id))
    ? [{ person, paddle: listed?.paddle }]
    : await directory.readHolders(listed?.paddle ? [listed.paddle] : [])
  return (await directory.describe(entries))[0]
}

async function describePaddle(
  orders: Orders,
  call: Call,
  sale: SaleView,
  paddle: PaddleView,
): Promise<PaddleBody | undefined> {
  const { cluster } = call
  const holders = await readPaddleHolders({ ...orders, cluster }, identityOf(call), sale.id, [paddle])
  const erased = await findErasedHolders(cluster, [paddle], holders)
  const row: PaddleBody = {
    ...staffPaddleBody(call.identity, sale, paddle),
    ...pickContact(holders.get(paddle.bidderId)),
    ...(erased.size > 0 && { isErased: true }),
  }
  const [described] = await addCards(cluster, await addOtherDebts(call, sale, [row]))
  return described
}

async function listPayers({ cluster, identity }: Call, sale: SaleView, id: SubjectId): Promise<SubjectId[]> {
  if (!may(identity, 'money.read', sale) || sale.stage === 'draft') return []
  return [...(await cluster.read(reads.billedPayers, { bookId: sale.id, personIds: [id] }))]
}

async function describePlace(
  orders: Orders,
  call: Call,
  { paddle, sale }: Place,
  isAtDoor: boolean,
): Promise<PersonInSale> {
  const mayCheckIn = isAtDoor && sale.stage !== 'draft' && may(call.identity, 'paddles.admit', sale)
  if (paddle === undefined) return { id: sale.id, mayCheckIn, holdings: [], payerIds: [], people: [] }

  const { bidderId } = paddle
  const seesPaddles = may(call.identity, 'paddles.read', sale)
  const [described, preview, payerIds] = await Promise.all([
    seesPaddles ? describePaddle(orders, call, sale, paddle) : undefined,
    // A block moves nothing, so its preview is the list of what the person holds.
    readActPreview(call, sale.id, { act: 'block', bidderId }, seesPaddles ? paddle.linkedWith : []),
    listPayers(call, sale, bidderId),
  ])
  const holdings = preview.items.filter(
    ({ kind }) => heldKinds.includes(kind) && (seesPaddles || kind !== 'bid'),
  )
  return {
    id: sale.id,
    ...(described && { paddle: described }),
    mayCheckIn,
    holdings,
    payerIds,
    people: preview.people,
  }
}

async function showPerson(orders: Orders, call: Call<HttpQueryOf<'personOverview'>>): Promise<HttpAnswer> {
  const { cluster, params } = call
  if (!isId(params['id'])) return noSuchPerson()
  const person = await resolvePerson(cluster, params['id'] as SubjectId)
  const { id } = person

  const places = await listPlaces(call, person)
  const place = await choosePlace(call, places)
  const atDoor = await findAtDoor(call, place)
  const record = atDoor ?? (await findInDirectory(call, id, place))

  // A consignor, or the winner of a standalone auction, may be known to the caller only from the books.
  const customer = record === undefined ? await findCustomer(call) : undefined
  if (record === undefined && customer === undefined && places.length === 0) return noSuchPerson()

  const sale = place && (await describePlace(orders, call, place, atDoor !== undefined))
  return jsonAnswer(200, {
    id,
    ...pickContact(record ?? { ...customer?.details, ...sale?.paddle }),
    ...(record && { record }),
    sales: places.flatMap(({ paddle, sale: { id, terms } }) =>
      paddle ? { id, title: terms.title, paddle: paddle.paddle } : [],
    ),
    ...(sale && { sale }),
  } satisfies PersonOverviewBody)
}
