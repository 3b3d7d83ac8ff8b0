/** Reads people as one member of staff may see them, optionally with their paddles in one sale. */

import type { SubjectId } from '../../../protocol/ids.ts'
import type { PersonBody } from '../../../protocol/office/guests.ts'
import { belongsTo } from '../../../protocol/sales/practice.ts'
import {
  type Cluster,
  type PaddleView,
  type PersonView,
  reads,
  type SaleView,
} from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { filterVisiblePeople, isOwnEntry } from './person-access.ts'
import { findSellersEntries } from './sellers-entries.ts'
import { describeTexts } from './text-details.ts'

/** Entries of one read from the state. */
export const entriesPerRead = 1_000

export type Person = Pick<
  PersonView,
  | 'id'
  | 'name'
  | 'email'
  | 'emailStatus'
  | 'phone'
  | 'postalAddress'
  | 'seats'
  | 'invitations'
  | 'bouncedAtMs'
  | 'isAddressRefused'
  | 'mobile'
  | 'closedWays'
>

export interface Entry {
  readonly person: Person
  readonly paddle?: PaddleView | undefined
}

/** Everybody in a sale. */
export interface Roster {
  /** Every paddle by its holder, including holders whom the caller may not see. */
  readonly paddles: ReadonlyMap<SubjectId, PaddleView>
  /** The holders whose contact details the caller may see. */
  readonly people: readonly Person[]
}

export class Directory {
  readonly cluster: Cluster
  readonly caller: Identity
  readonly isOperator: boolean
  /** A sale that the caller leads, or any sale for an operator. */
  readonly sale: SaleView | undefined

  constructor(cluster: Cluster, caller: Identity, sale: SaleView | undefined) {
    this.cluster = cluster
    this.caller = caller
    this.isOperator = may(caller, 'people.manage')
    this.sale = sale
  }

  /** One read of the sale's paddles in order of their numbers. */
  async readPaddles(after: number): Promise<readonly PaddleView[]> {
    if (this.sale === undefined) return []
    return (
      (await this.cluster.read(reads.paddles, { saleId: this.sale.id, after, limit: entriesPerRead })) ?? []
    )
  }

  /** The holders of these paddles, with the details that the caller may see. Anyone unknown or erased is left out. */
  async readHolders(paddles: readonly PaddleView[]): Promise<readonly Entry[]> {
    const shown = paddles.filter(({ disclosure = 'id' }) => this.isOperator || disclosure !== 'id')
    const people = await this.cluster.read(reads.people, { ids: shown.map(({ bidderId }) => bidderId) })
    const byId = new Map(people.map((person) => [person.id, person]))
    return shown.flatMap((paddle) => {
      const person = byId.get(paddle.bidderId)
      if (person === undefined || person.mergedInto !== undefined) return []
      const isWhole = this.isOperator || paddle.disclosure === 'contact'
      return { person: isWhole ? person : { id: person.id, name: person.name }, paddle }
    })
  }

  async #describeSharing(paddle: PaddleView | undefined): Promise<Pick<PersonBody, 'sharedPaddle'>> {
    const saleId = this.sale?.id
    if (saleId === undefined || paddle?.linkedWith === undefined) return {}
    const others = await Promise.all(
      paddle.linkedWith.map((bidderId) => this.cluster.read(reads.paddle, { saleId, bidderId })),
    )
    const holders = await this.readHolders(others.flatMap((one) => one ?? []))
    return { sharedPaddle: { number: paddle.paddle, names: holders.map(({ person }) => person.name) } }
  }

  async readRoster(): Promise<Roster> {
    const paddles = new Map<SubjectId, PaddleView>()
    const people: Person[] = []
    for (let after = 0; ;) {
      const page = await this.readPaddles(after)
      for (const paddle of page) paddles.set(paddle.bidderId, paddle)
      const whole = page.filter(({ disclosure }) => this.isOperator || disclosure === 'contact')
      if (whole.length > 0) people.push(...(await this.readHolders(whole)).map(({ person }) => person))
      if (page.length < entriesPerRead) return { paddles, people }
      after = page.at(-1)?.paddle ?? after
    }
  }

  /** Keeps the people who joined one of the caller's sales, and those whom the caller added. A practice sale takes no real person. */
  async keepVisible(people: readonly PersonView[]): Promise<readonly PersonView[]> {
    const near = people.filter(({ id }) => belongsTo(id, this.sale?.id))
    const joined = await filterVisiblePeople(
      this.cluster,
      this.caller,
      near.map(({ id }) => id),
    )
    return near.filter((person) => joined.has(person.id) || isOwnEntry(this.caller, person))
  }

  /** Keeps the people whom a new entry may be matched with unasked. Another seller's entry is not among them. */
  async keepMatchable(people: readonly PersonView[]): Promise<readonly PersonView[]> {
    const visible = await this.keepVisible(people)
    const entries = await findSellersEntries(this.cluster, visible)
    const sellerIds = [subjectOf(this.caller), this.sale?.sellerId]
    return visible.filter(({ addedBy, id }) => !entries.has(id) || sellerIds.includes(addedBy))
  }

  /** The ids among these that are blocked from all sales. */
  async findBlocked(ids: readonly SubjectId[]): Promise<ReadonlySet<SubjectId>> {
    const blocked = new Set<SubjectId>()
    // Both lists are in order of id, so one read usually settles all of them.
    for (let open = ids.toSorted(), after: SubjectId | undefined; open[0] !== undefined;) {
      const page = await this.cluster.read(reads.blockedBidders, {
        limit: entriesPerRead,
        ...(after && { after }),
      })
      for (const { bidderId } of page.blocked) blocked.add(bidderId)
      const last = page.blocked.at(-1)?.bidderId
      if (last === undefined || page.blocked.length < entriesPerRead) break
      open = open.filter((id) => id > last)
      after = last
    }
    return new Set(ids.filter((id) => blocked.has(id)))
  }

  /** A list that was imported without a sale is an operator's. */
  findSeat(seats: Person['seats']): Pick<PersonBody, 'table' | 'party' | 'notes'> {
    if (this.sale === undefined && !this.isOperator) return {}
    const { saleId: _, ...seat } = seats?.find(({ saleId }) => saleId === this.sale?.id) ?? {}
    return seat
  }

  #describeMail({
    bouncedAtMs,
    invitations,
    isAddressRefused,
  }: Partial<Person>): Pick<PersonBody, 'invitedAt' | 'bouncedAt' | 'addressRefused'> {
    const invitation = invitations?.findLast(({ saleId }) =>
      this.sale ? saleId === this.sale.id : this.isOperator,
    )
    return {
      ...(invitation && { invitedAt: invitation.atMs }),
      ...(bouncedAtMs && { bouncedAt: bouncedAtMs }),
      ...(isAddressRefused && { addressRefused: true }),
    }
  }

  async describe(entries: readonly Entry[]): Promise<PersonBody[]> {
    const blocked = await this.findBlocked(entries.map(({ person }) => person.id))
    const sharing = await Promise.all(entries.map(({ paddle }) => this.#describeSharing(paddle)))
    return entries.map(
      ({ paddle, person: { email, emailStatus, id, name, phone, postalAddress, seats, ...mail } }, at) => ({
        id,
        name,
        ...(email !== undefined && { email }),
        ...(emailStatus !== undefined && { emailStatus }),
        ...(phone !== undefined && { phone }),
        ...(postalAddress !== undefined && { postalAddress }),
        ...(paddle !== undefined && { paddle: paddle.paddle, paddleStatus: paddle.status }),
        ...sharing[at],
        ...this.findSeat(seats),
        ...this.#describeMail(mail),
        ...describeTexts(mail),
        blocked: blocked.has(id) || paddle?.status === 'blocked',
      }),
    )
  }
}
