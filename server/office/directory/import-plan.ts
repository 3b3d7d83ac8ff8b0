/**
 * Decides what an import does with each guest. A dry run reports this plan, and a real run carries it out.
 *
 * A guest is matched only with people whom the caller may already see. If the address belongs to anybody else, the guest gets
 * a new record, so an import neither opens that account nor reveals that it exists.
 */
import pLimit from 'p-limit'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Guest, GuestResult } from '../../../protocol/office/guests.ts'
import {
  areNamesakesOnePerson,
  checkGuest,
  foldWords,
  isRepeatedRow,
  isSamePhone,
  isStandIn,
  nameKey,
  orderedNameKey,
} from '../../../protocol/office/same-guest.ts'
import { limits, reads } from '../../../state-cluster/index.ts'
import type { Directory, Person, Roster } from './directory.ts'

/** Reads or commands that one import has in flight, so that it leaves room for bids. */
export const importConcurrency = 16

export interface Step {
  /** The list says that a guest who gets texts wants none. */
  endsTexts?: boolean
  /** Normalised. */
  guest: Guest
  /** Identifies a platform's buyer. Such a step is never matched with a person by name alone. */
  mark?: string | undefined
  outcome: GuestResult['outcome']
  /** The known person who is this guest. */
  person?: Person | undefined
  /** The earlier step of the same batch that is this guest. */
  repeats?: Step
  /** The number that the guest has or will get; absent for the next free one. */
  paddle?: number | undefined
  readonly details: string[]
  /** The guest will be linked to the holder of `paddle`. */
  isPartner?: boolean
  /** Nothing but the row's position chose `person` among people of one name. */
  isOneOfSeveral?: boolean
  /** The paddle shows that the guest is `person`, under a corrected name. */
  isRenamed?: boolean
  changes?: NonNullable<GuestResult['changes']>
  /** The details to save after the record and the paddle. */
  saved?: readonly (keyof Guest)[]
}

/** The ids that an earlier import by the caller may have given to this guest. */
export type IdsOf = (
  guest: Guest,
  mark?: string,
) => {
  readonly anywhere: readonly SubjectId[]
  /** These count only for a person who has a paddle in this sale. */
  readonly inSale: readonly SubjectId[]
}

const withoutEmail = ({ email: _, ...guest }: Guest): Guest => guest
const isOpen = ({ outcome }: Step): boolean => outcome === 'added'

export function refuseStep(step: Step, detail: string): void {
  Object.assign(step, { outcome: 'refused', paddle: undefined })
  step.details.splice(0, step.details.length, detail)
}

export async function planImport(
  directory: Directory,
  guests: readonly Guest[],
  idsOf: IdsOf,
  mayRename: boolean,
  marks: readonly string[] = [],
): Promise<readonly Step[]> {
  const steps = checkBatch(guests)
  for (const [at, step] of steps.entries()) step.mark = marks[at]
  const open = steps.filter(isOpen)
  const limit = pLimit(importConcurrency)
  const { cluster } = directory
  const earlierIds = open.map(({ guest, mark }) => [
    idsOf(guest, mark),
    ...(guest.email === undefined || mark !== undefined ? [] : [idsOf(withoutEmail(guest))]),
  ])
  const ids = earlierIds.flat().flatMap(({ anywhere, inSale }) => [...anywhere, ...inSale])
  const [roster, imported, ...byEmail] = await Promise.all([
    directory.readRoster(),
    cluster.read(reads.people, { ids }),
    ...open.map(({ guest: { email } }) =>
      email === undefined ? [] : limit(() => cluster.read(reads.peopleByEmail, { email })),
    ),
  ])
  // A placeholder may have its host's address, which must not lead to the placeholder of another sale. Somebody who has
  // verified the address is a real person, whatever their name.
  const isSeatElsewhere = (person: Person): boolean =>
    directory.sale !== undefined &&
    !roster.paddles.has(person.id) &&
    person.emailStatus !== 'verified' &&
    isOpenSeat(person)
  const claimants = (await directory.keepMatchable(byEmail.flat())).filter((one) => !isSeatElsewhere(one))
  const matcher = new Matcher(roster, claimants)
  const importedById = new Map(imported.map((one) => [one.id, { ...one, id: one.mergedInto ?? one.id }]))
  // The surest matches go first, so that a weaker one cannot take their person.
  for (const step of open) matcher.matchByNameAndAddress(step)
  const findImported = (some: readonly SubjectId[]) => some.flatMap((id) => importedById.get(id) ?? [])
  const earlier = earlierIds.map((ofGuest) =>
    ofGuest.flatMap(({ anywhere, inSale }) => [
      ...findImported(anywhere),
      ...findImported(inSale).filter(({ id }) => roster.paddles.has(id)),
    ]),
  )
  for (const step of open) matcher.matchByPaddle(step, mayRename)
  for (const [at, step] of open.entries()) matcher.matchByDetails(step, directory, earlier[at] ?? [])
  for (const [at, step] of open.entries()) matcher.matchByEarlierImport(step, earlier[at] ?? [])
  for (const step of open) matcher.matchByName(step)
  for (const step of open) matcher.matchByAddress(step)
  if (directory.sale === undefined) for (const step of open) planWithoutSale(step)
  else await planPaddles(directory, roster, open)
  return steps
}

/** Whether a person is surely a placeholder. Guest is also a family name, whose bearer keeps one record. */
const isOpenSeat = ({ name }: Pick<Guest, 'name'>): boolean =>
  isStandIn(name) && !/(?<!\bs) guest$/.test(foldWords(name))

/** A placeholder's address may have stayed with whoever took the seat before. `Ann Lee +1` can still be Ann Lee. */
const mayStandFor = (guest: Guest, ownerName: string): boolean =>
  !isOpenSeat(guest) || `${orderedNameKey(guest.name)} `.startsWith(`${orderedNameKey(ownerName)} `)

/** Refuses invalid guests, and finds the ones that repeat an earlier guest or share an address with one. */
function checkBatch(guests: readonly Guest[]): readonly Step[] {
  const steps: Step[] = []
  const earlier: { step: Step; key: string; guest: Guest }[] = []
  for (const given of guests) {
    const checked = checkGuest(given)
    if (!checked.ok) {
      steps.push({ guest: given, outcome: 'refused', details: [`${checked.field} ${checked.fault}`] })
      continue
    }
    const { guest } = checked
    if (given.sharesPaddle !== undefined) guest.sharesPaddle = given.sharesPaddle
    if (given.sharesAddress) guest.sharesAddress = true
    const key = orderedNameKey(guest.name)
    const namesakes = earlier.filter((one) => one.key === key)
    const repeats = given.namesake
      ? undefined
      : namesakes.find((one) => isRepeatedRow(one.guest, guest))?.step
    guest.namesake = Math.max(given.namesake ?? 0, namesakes.length)
    if (repeats !== undefined) {
      steps.push({ guest, outcome: 'unchanged', repeats, details: ['repeats an earlier guest of this list'] })
      continue
    }
    const step: Step = { guest, outcome: 'added', details: [] }
    const owner = earlier.find((one) => guest.email !== undefined && one.guest.email === guest.email)
    if (owner !== undefined && !guest.sharesAddress) dropSharedAddress(step, owner.guest.name)
    steps.push(step)
    earlier.push({ step, key, guest })
  }
  return steps
}

function dropSharedAddress(step: Step, owner: string): void {
  step.guest = withoutEmail(step.guest)
  step.details.push(`the e-mail address stays with ${owner}, who had it first`)
}

/** Gives each known person to at most one guest of a batch. */
class Matcher {
  readonly #roster: Roster
  readonly #claimants: readonly Person[]
  readonly #byName = new Map<string, Person[]>()
  readonly #taken = new Set<SubjectId>()

  constructor(roster: Roster, claimants: readonly Person[]) {
    this.#roster = roster
    // Someone who already has a paddle comes first, so that nobody gets a second one.
    this.#claimants = claimants.toSorted(
      (a, b) => Number(roster.paddles.has(b.id)) - Number(roster.paddles.has(a.id)),
    )
    for (const person of new Map([...roster.people, ...claimants].map((one) => [one.id, one])).values()) {
      const key = orderedNameKey(person.name)
      this.#byName.getOrInsert(key, []).push(person)
    }
  }

  take(step: Step, candidates: readonly Person[]): void {
    step.person ??= candidates.find(({ id }) => !this.#taken.has(id))
    if (step.person !== undefined) this.#taken.add(step.person.id)
  }

  #withAddress({ email }: Guest): readonly Person[] {
    return email === undefined ? [] : this.#claimants.filter((person) => person.email === email)
  }

  matchByNameAndAddress(step: Step): void {
    this.take(
      step,
      this.#withAddress(step.guest).filter(
        ({ name }) => orderedNameKey(name) === orderedNameKey(step.guest.name),
      ),
    )
  }

  #namesakes({ name }: Guest): readonly Person[] {
    return this.#byName.get(orderedNameKey(name)) ?? []
  }

  /** The namesakes whom nothing tells apart from the guest. The third guest of a name is new while only two are known. */
  #candidates({ guest }: Step): readonly Person[] {
    const namesakes = this.#namesakes(guest)
    const { namesake = 0 } = guest
    if (namesake >= namesakes.length) return []
    return [...namesakes.slice(namesake), ...namesakes.slice(0, namesake)].filter((person) => {
      const paddle = this.#roster.paddles.get(person.id)?.paddle
      return areNamesakesOnePerson(guest, { ...person, ...(paddle !== undefined && { paddle }) })
    })
  }

  matchByPaddle(step: Step, mayRename: boolean): void {
    const { email, paddle } = step.guest
    if (step.person !== undefined || paddle === undefined) return
    const holder = this.#roster.people.find(
      ({ id }) => this.#roster.paddles.get(id)?.paddle === paddle && !this.#taken.has(id),
    )
    if (holder === undefined) return
    const hasAddress = email !== undefined && holder.email === email
    if (
      hasAddress ||
      (mayRename && isStandIn(holder.name)) ||
      this.#namesakes(step.guest).some(({ id }) => id === holder.id)
    )
      this.take(step, [holder])
    step.isRenamed = step.person !== undefined && !isStandIn(step.guest.name)
  }

  /** Tells namesakes apart by their phone number, or else by their table and party. */
  matchByDetails(step: Step, directory: Directory, earlier: readonly Person[]): void {
    const { party, phone, table } = step.guest
    if (step.person !== undefined) return
    const fitting = this.#candidates(step).filter((person) => {
      if (phone !== undefined && person.phone !== undefined) return isSamePhone(phone, person.phone)
      const seat = directory.findSeat(person.seats)
      return (table ?? party) !== undefined && seat.table === table && seat.party === party
    })
    this.take(step, [...fitting.filter(({ id }) => earlier.some((one) => one.id === id)), ...fitting])
    step.isOneOfSeveral = step.person !== undefined && fitting.length > 1
  }

  matchByEarlierImport(step: Step, earlier: readonly Person[]): void {
    const { name } = step.guest
    if (step.person !== undefined) return
    const isReordered = (person: Person): boolean =>
      nameKey(person.name) === nameKey(name) && orderedNameKey(person.name) !== orderedNameKey(name)
    const hasOtherAddress = ({ email }: Person): boolean =>
      email !== undefined && (step.guest.email ?? email) !== email
    this.#takeAny(
      step,
      earlier.filter((person) => !isReordered(person)),
    )
    // The address was changed after that import, or this is a namesake. Either way the list must not replace it.
    if (step.person !== undefined && hasOtherAddress(step.person)) {
      step.guest = withoutEmail(step.guest)
      step.details.push('has another e-mail address now: add the paddle number to replace it')
    }
  }

  #takeAny(step: Step, people: readonly Person[]): void {
    this.take(step, people)
    step.isOneOfSeveral = step.person !== undefined && this.#candidates(step).length > 1
  }

  matchByName(step: Step): void {
    if (step.person !== undefined) return
    const address = foldWords(step.guest.postalAddress ?? '')
    const hasAddress = ({ postalAddress = '' }: Person): boolean =>
      /\d/.test(address) && foldWords(postalAddress) === address
    this.#takeAny(
      step,
      this.#candidates(step).filter((person) => step.mark === undefined || hasAddress(person)),
    )
    if (
      step.person === undefined &&
      !step.guest.namesake &&
      this.#namesakes(step.guest).some(({ id }) => !this.#taken.has(id))
    )
      step.details.push(
        'someone else with this name is already registered: check that they are different people',
      )
  }

  /** Anyone can register with an address, so under another name it counts only if it is confirmed or already in the sale. */
  matchByAddress(step: Step): void {
    if (step.guest.sharesAddress) return
    if (step.person !== undefined && step.person.email === step.guest.email) return
    const owners = this.#withAddress(step.guest).filter(
      ({ emailStatus, id }) => emailStatus !== 'unverified' || this.#roster.paddles.has(id),
    )
    // A guest of this sale with another name is more likely a partner than the same person.
    this.take(
      step,
      owners.filter(({ id, name }) =>
        this.#roster.paddles.has(id) ? isShortForm(name, step.guest.name) : mayStandFor(step.guest, name),
      ),
    )
    if (step.person?.email !== step.guest.email && owners[0] !== undefined)
      dropSharedAddress(step, owners[0].name)
  }
}

/** Whether one name only leaves out words of the other, as `Ann Lee` does of `Dr Ann B. Lee`. */
function isShortForm(...names: readonly [string, string]): boolean {
  const [short = [], long = []] = names
    .map((name) => orderedNameKey(name).split(' '))
    .sort((a, b) => a.length - b.length)
  return !names.some(isStandIn) && long.filter((word) => short.includes(word)).join() === short.join()
}

function planWithoutSale(step: Step): void {
  if (step.person !== undefined) step.outcome = 'unchanged'
  if (step.guest.paddle !== undefined)
    step.details.push('the paddle number is not used, because no sale was chosen')
}

/** Anyone could have registered with an unverified address, so being on the list does not approve that account. */
export const needsApproval = ({ sale }: Directory, { person }: Step): boolean =>
  sale?.terms.needsApproval === true && person?.emailStatus === 'unverified'

async function planPaddles(directory: Directory, { paddles }: Roster, steps: readonly Step[]): Promise<void> {
  const blocked = await directory.findBlocked(steps.flatMap(({ person }) => person?.id ?? []))
  const numbers = new Set<number | undefined>([...paddles.values()].map(({ paddle }) => paddle))
  const listed = new Set(
    steps.flatMap(({ guest, person }) =>
      person && paddles.get(person.id)?.paddle === guest.paddle ? [guest.paddle] : [],
    ),
  )
  let free = limits.paddlesPerSaleMax - paddles.size
  for (const step of steps) {
    const { details, guest, person } = step
    const held = person && paddles.get(person.id)
    if (held !== undefined) {
      Object.assign(step, { outcome: 'unchanged', paddle: held.paddle })
      if ((guest.paddle ?? held.paddle) !== held.paddle)
        details.push(`keeps paddle ${held.paddle} instead of ${guest.paddle}`)
      if (held.status !== 'approved') details.push(`the paddle is ${held.status}`)
    } else if (person !== undefined && blocked.has(person.id))
      refuseStep(step, 'this person is blocked from all sales')
    else if (person !== undefined && person.id === directory.sale?.sellerId)
      refuseStep(step, 'the seller of a sale cannot have a paddle in it')
    else if (
      numbers.has(guest.paddle) &&
      !((guest.sharesPaddle ?? listed.has(guest.paddle)) && !needsApproval(directory, step))
    )
      refuseStep(step, `paddle ${guest.paddle} belongs to someone else in this sale`)
    else if (free <= 0) refuseStep(step, `a sale can have at most ${limits.paddlesPerSaleMax} paddles`)
    else {
      free -= 1
      step.isPartner = numbers.has(guest.paddle)
      if (step.isPartner) details.push(`shares paddle ${guest.paddle} and its bill`)
      listed.add(guest.paddle)
      if (guest.paddle !== undefined) numbers.add(guest.paddle)
      Object.assign(step, { outcome: person === undefined ? 'added' : 'joined', paddle: guest.paddle })
      if (needsApproval(directory, step))
        details.push(
          'the paddle waits for approval, because this account has not verified its e-mail address',
        )
    }
  }
}
