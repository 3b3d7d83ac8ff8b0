/**
 * The one answer to "is this record in use?", and to who may then link it, readdress it or sign somebody in to it.
 *
 * Nothing in a practice sale counts for a real person. Source: docs/internals/spec.md RECORD1, RECORD2.
 */

import { uniqBy } from 'es-toolkit'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { belongsTo, findRehearsalOf } from '../../../protocol/sales/practice.ts'
import {
  type AuctionView,
  type BillingBookView,
  type Cluster,
  type Consignor,
  type PaddleView,
  type PersonView,
  type PlacedEvent,
  reads,
  type SaleView,
  type Standing,
} from '../../../state-cluster/index.ts'
import { findStanding, isStaff, may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { actsAs, subjectOf, toTokenSubject } from '../../engine/auth/caller.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import { type ResolvedPerson, resolvePerson } from './resolved-person.ts'

const paddlesPerRead = 100
const payersPerRead = 100

export interface HeldPaddle {
  /** The id under which the sale stores the paddle. */
  readonly bidderId: SubjectId
  readonly paddle: PaddleView
  readonly sale: SaleView
}

export interface BookRecord {
  readonly bookId: string
  readonly personId: SubjectId
}

/** The paddles under each of a person's ids, in all groups and in drafts too. */
export async function readHeldPaddles(cluster: Cluster, person: ResolvedPerson): Promise<HeldPaddle[]> {
  const held: HeldPaddle[] = []
  for (const bidderId of person.ids)
    for (const groupId of cluster.groups) {
      let after: string | undefined
      do {
        const page = await cluster.read(reads.paddlesOfBidder, {
          groupId,
          bidderId,
          limit: paddlesPerRead,
          ...(after && { after }),
        })
        held.push(...page.map(({ paddle, sale }) => ({ bidderId, paddle, sale })))
        after = page[paddlesPerRead - 1]?.place
      } while (after !== undefined)
    }
  return held
}

/** The sales in which a person has a paddle, the newest first. */
export async function readJoinedSales(cluster: Cluster, person: ResolvedPerson): Promise<SaleView[]> {
  const sales = (await readHeldPaddles(cluster, person)).map(({ sale }) => sale)
  return uniqBy(sales, ({ id }) => id).sort((one, other) => other.madeMs - one.madeMs)
}

/** The books that name a person as a bidder, payer or consignor, once for each id under which they do. */
export async function readBookRecords(cluster: Cluster, person: ResolvedPerson): Promise<BookRecord[]> {
  const records: BookRecord[] = []
  for (const personId of person.ids)
    for (const groupId of cluster.groups) {
      const pages = iteratePages((after: number = 0) =>
        cluster.read(reads.booksOfPerson, { groupId, personId, after, limit: pageLimitMax }),
      )
      for await (const page of pages) records.push(...page.bookIds.map((bookId) => ({ bookId, personId })))
    }
  return records
}

/** Like `readBookRecords`, but lists each book once. */
export async function readBookIdsOf(cluster: Cluster, person: ResolvedPerson): Promise<string[]> {
  return [...new Set((await readBookRecords(cluster, person)).map(({ bookId }) => bookId))]
}

/** What whoever controls a record would gain. A partner's counts in the sale in which the two share a paddle. */
interface Stakes {
  /** A bid or a saved card. The other fields are then not filled in. */
  readonly hasSecrets: boolean
  /** The books with a purchase, a pledge, an invoice or a deposit. */
  readonly books: readonly BillingBookView[]
  readonly consignors: readonly Consignor[]
}

const secrets: Stakes = { hasSecrets: true, books: [], consignors: [] }

async function readStakes(cluster: Cluster, { hasBid, id }: PersonView): Promise<Stakes> {
  if (hasBid) return secrets
  // A background job sets `hasBid`, so it misses the latest bids.
  for await (const auctionId of readRunningBids(cluster, id)) if (belongsTo(id, auctionId)) return secrets
  const person = await resolvePerson(cluster, id)
  const saleIds = (await readJoinedSales(cluster, person)).map((sale) => sale.id)
  const bookIds = new Set([...saleIds, ...(await readBookIdsOf(cluster, person))])
  const books: BillingBookView[] = []
  for (const bookId of bookIds) {
    if (!belongsTo(id, bookId)) continue
    const paddle = await cluster.read(reads.paddle, { saleId: bookId as SaleId, bidderId: id })
    const payerIds = [...new Set([...person.ids, ...(paddle?.partnerIds ?? [])])].slice(0, payersPerRead)
    if (await hasSecretsIn(cluster, bookId, payerIds, paddle)) return secrets
    const hasMoney = (paddle?.deposit ?? 0) > 0 || (await hasMoneyIn(cluster, bookId, id, payerIds))
    const book = hasMoney ? (await cluster.read(reads.billingBook, { bookId })).book : undefined
    if (book !== undefined) books.push(book)
  }
  return { hasSecrets: false, books, consignors: await cluster.read(reads.consignors, { ids: person.ids }) }
}

async function hasSecretsIn(
  cluster: Cluster,
  bookId: string,
  payerIds: readonly SubjectId[],
  paddle: PaddleView | undefined,
): Promise<boolean> {
  if (paddle !== undefined && paddle.openLots.length > 0) return true
  if (paddle?.partnerIds !== undefined) {
    const { hasBids } = await cluster.read(reads.linkStakes, { bookId, personIds: [paddle.bidderId] })
    if (hasBids) return true
  }
  return (await cluster.read(reads.savedCards, { bookId, payerIds })).length > 0
}

async function hasMoneyIn(
  cluster: Cluster,
  bookId: string,
  payerId: SubjectId,
  payerIds: readonly SubjectId[],
): Promise<boolean> {
  const accounts = await cluster.read(reads.payerAccounts, { bookId, payerIds })
  if (
    accounts.some(({ invoices, lines, purchases }) => invoices.length + lines.length + purchases.length > 0)
  )
    return true
  return (await cluster.read(reads.waitingPledges, { bookId, payerId })).length > 0
}

/** Whether the record, or a partner on its paddle, has bids, a card, money or consignments. */
export async function hasActivity(cluster: Cluster, person: PersonView): Promise<boolean> {
  const { books, consignors, hasSecrets } = await readStakes(cluster, person)
  return hasSecrets || books.length + consignors.length > 0
}

/** Whether the record has activity, or its owner has ever verified an address. */
export const isAccountInUse = async (cluster: Cluster, person: PersonView): Promise<boolean> =>
  person.tokensValidAfterMs > 0 || (await hasActivity(cluster, person))

/** A field of `change_buyer`, with which a number that staff correct signs in, unless the record is in use. */
export async function listNewPhone(
  cluster: Cluster,
  person: PersonView,
  phone: string | undefined,
): Promise<{ readonly listsPhone?: true }> {
  if (!phone || person.addedBy === undefined || findRehearsalOf(person.id) !== undefined) return {}
  return (await isAccountInUse(cluster, person)) ? {} : { listsPhone: true }
}

/**
 * Whether staff may give somebody control of this record. Once it is in use, they need the right to all of its money. Hidden
 * bids, a card and a verified address are for the owner and operators alone.
 */
export async function mayHandOver(cluster: Cluster, staff: Identity, person: PersonView): Promise<boolean> {
  if (may(staff, 'people.manage')) return true
  if (person.tokensValidAfterMs > 0) return false
  const { books, consignors, hasSecrets } = await readStakes(cluster, person)
  return (
    !hasSecrets &&
    books.every((book) => may(staff, 'payments.record', book)) &&
    consignors.every(({ ownerId = person.addedBy }) => actsAs(staff, ownerId))
  )
}

/** Whether somebody is one of the house's own people, or deals with a guest of these sales only as the staff of the house's. */
function worksForHouse(staff: Identity, joined: readonly SaleView[]): boolean {
  if (findStanding(staff) === 'house') return true
  const worked = joined.filter((sale) => isStaff(staff, sale))
  return worked.length > 0 && worked.every((sale) => findStanding(staff, sale) === 'house')
}

const hasStandingBid = ({ maxBid = 0, status }: Standing): boolean => status !== 'none' || maxBid > 0

/**
 * Whether staff may take a listed guest's record from whoever has signed in to it. They need the right to its money in every sale.
 * A saved card and bids that still run or wait are for operators alone.
 */
export async function mayTakeBack(
  cluster: Cluster,
  staff: Identity,
  { addedBy, id }: PersonView,
): Promise<boolean> {
  if (addedBy === undefined || (await isUsedElsewhere(cluster, subjectOf(staff), id))) return false

  const person = await resolvePerson(cluster, id)
  if (!worksForHouse(staff, await readJoinedSales(cluster, person))) return false
  if ((await cluster.read(reads.consignors, { ids: person.ids })).length > 0) return false

  for await (const page of readOwnPages(cluster, id))
    for (const { auction, writtenBid, you } of page.auctions)
      if (belongsTo(id, auction.id) && (hasStandingBid(you) || writtenBid !== undefined)) return false

  for (const { bidderId, paddle, sale } of await readHeldPaddles(cluster, person)) {
    if (!belongsTo(id, sale.id)) continue
    // A paddle still lists a lot from which staff have removed its bids.
    const openLots: AuctionId[] = []
    for (const auctionId of paddle.openLots)
      if (hasStandingBid(await cluster.read(reads.standing, { auctionId, bidderId })))
        openLots.push(auctionId)

    const payerIds = [...new Set([...person.ids, ...(paddle.partnerIds ?? [])])].slice(0, payersPerRead)
    if (
      !may(staff, 'payments.record', sale) ||
      (await hasSecretsIn(cluster, sale.id, payerIds, { ...paddle, openLots }))
    )
      return false
  }
  for (const bookId of await readBookIdsOf(cluster, person)) {
    const { book } = await cluster.read(reads.billingBook, { bookId })
    if (belongsTo(id, bookId) && !may(staff, 'payments.record', book)) return false
  }
  return true
}

/** Stands for a seller who is not the caller, in questions to the policy. */
export const describeSeller = (subject: SubjectId): Identity => ({
  subject: toTokenSubject(subject),
  roles: ['seller'],
  expiresAtMs: 0,
  issuedAtMs: 0,
  isOwn: true,
})

/** Registration derives ids of this form. An operator or an identity provider chose any other id, which may have other roles. */
export const isRegisteredId = (id: SubjectId): boolean =>
  /^[a-z2-7]{20}$/.test(id) || findRehearsalOf(id) !== undefined

/** What the person sees in their own list of bids, secret ones included. */
const readOwnPages = (cluster: Cluster, bidderId: SubjectId) =>
  iteratePages((after?: string) =>
    cluster.read(reads.ownBids, { bidderId, limit: 100, ...(after !== undefined && { after }) }),
  )

/** Whether whoever signs in as the person would see a bid in that list. */
export async function hasOwnBids(cluster: Cluster, bidderId: SubjectId): Promise<boolean> {
  for await (const page of readOwnPages(cluster, bidderId)) if (page.auctions.length > 0) return true
  return false
}

/**
 * The auctions that are not over and on which the person has bid, each with their standing. Absentee and written bids are left
 * out, so that no response to staff depends on one.
 */
export async function* readOwnBids(
  cluster: Cluster,
  bidderId: SubjectId,
): AsyncGenerator<{ readonly auction: AuctionView; readonly you: Standing }> {
  for await (const page of readOwnPages(cluster, bidderId))
    yield* page.auctions.filter(({ auction, you }) => auction.status !== 'scheduled' || you.status !== 'none')
}

/** The ids of those auctions. */
export async function* readRunningBids(cluster: Cluster, bidderId: SubjectId): AsyncGenerator<AuctionId> {
  for await (const { auction } of readOwnBids(cluster, bidderId)) yield auction.id
}

export async function* readAccountEvents(
  cluster: Cluster,
  key: SubjectId,
): AsyncGenerator<PlacedEvent['event']> {
  const limit = 500
  for (const groupId of cluster.groups)
    for (let after: number | undefined = 0; after !== undefined;) {
      const page = await cluster.read(reads.stream, { groupId, kind: 'account', key, after, limit })
      const events: readonly PlacedEvent[] = page?.events ?? []
      for (const { event } of events) yield event
      after = events[limit - 1]?.position
    }
}

/** Whether this member of staff added the person, who has neither signed in with a code nor taken part outside their sales. */
export async function isManagedBy(cluster: Cluster, staff: Identity, person: PersonView): Promise<boolean> {
  if (!actsAs(staff, person.addedBy) || person.tokensValidAfterMs > 0) return false
  return !(await isUsedElsewhere(cluster, subjectOf(staff), person.id))
}

/**
 * Texts stop for every sale. The house's staff may record that wish for anybody whom they see, and other sellers only for a
 * guest of their own.
 */
export async function mayStopTexts(cluster: Cluster, staff: Identity, person: PersonView): Promise<boolean> {
  if (may(staff, 'people.manage')) return true

  const sales = await readJoinedSales(cluster, await resolvePerson(cluster, person.id))
  if (worksForHouse(staff, sales)) return true

  const isListedByColleague = sales.some(
    (sale) => sale.sellerId === person.addedBy && may(staff, 'paddles.admit', sale),
  )
  const isOwnGuest = actsAs(staff, person.addedBy) || isListedByColleague
  return isOwnGuest && !(await isUsedElsewhere(cluster, subjectOf(staff), person.id))
}

/** Whether the person has never signed in with a code, and has no paddle, money or running bid outside this sale. */
export async function isUsedOnlyIn(cluster: Cluster, record: PersonView, saleId: SaleId): Promise<boolean> {
  if (record.tokensValidAfterMs > 0) return false
  const person = await resolvePerson(cluster, record.id)

  const homeIds: string[] = (await readJoinedSales(cluster, person)).map(({ id }) => id)
  homeIds.push(...(await readBookIdsOf(cluster, person)))
  for await (const auctionId of readRunningBids(cluster, record.id)) homeIds.push(findHomeId(auctionId))
  return homeIds.every((homeId) => homeId === saleId || !belongsTo(record.id, homeId))
}

/** Why a seller must leave it to an operator to sign this person in, if they must. */
export async function findSignInObstacle(
  cluster: Cluster,
  sellerId: SubjectId,
  buyerId: SubjectId,
): Promise<string | undefined> {
  const person = await cluster.read(reads.person, { buyerId })
  if (person === undefined) return 'this person has no record'
  // One text for a sign-in, bids and money, because a bid may be a hidden one.
  if (!(await mayHandOver(cluster, describeSeller(sellerId), person)))
    return 'this account or its shared paddle is in use'
  return (await isUsedElsewhere(cluster, sellerId, buyerId))
    ? 'this person takes part outside your sales'
    : undefined
}

export async function needsOperator(
  cluster: Cluster,
  sellerId: SubjectId,
  buyerId: SubjectId,
): Promise<boolean> {
  return (await findSignInObstacle(cluster, sellerId, buyerId)) !== undefined
}

/** Whoever sees a link can open it, so a seller gets one only for an account that is used nowhere else. */
export async function isUsedElsewhere(
  cluster: Cluster,
  sellerId: SubjectId,
  personId: SubjectId,
): Promise<boolean> {
  if (!isRegisteredId(personId)) return true
  if (await cluster.read(reads.isInOtherSales, { personId, sellerId })) return true
  const auctionIds = new Set<AuctionId>()
  // The account's own events also name auctions that are over, which the list of its bids leaves out.
  for await (const event of readAccountEvents(cluster, personId)) {
    if ('auctionId' in event) auctionIds.add(event.auctionId)
    else if (!('saleId' in event)) return true
  }
  for await (const auctionId of readRunningBids(cluster, personId)) auctionIds.add(auctionId)
  for (const auctionId of auctionIds) {
    // Bidding on a lot needs a paddle, so lots were covered above.
    if (lotOfId(auctionId) !== undefined) continue
    if ((await cluster.read(reads.auction, { auctionId }))?.sellerId !== sellerId) return true
  }
  return false
}
