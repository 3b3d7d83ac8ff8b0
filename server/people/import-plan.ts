/**
 * Decides what an import does with each guest. A dry run reports this plan, and a real run carries it out.
 *
 * A guest is matched only with people whom the caller may already see. If the address belongs to anybody else, the guest gets
 * a new record, so an import neither opens that account nor reveals that it exists.
 */
import pLimit from 'p-limit'
import type { Guest, GuestResult } from '../../protocol/guests.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { areNamesakesOnePerson, checkGuest, isSamePhone, nameKey } from '../../protocol/same-guest.ts'
import { limits, reads } from '../../state-cluster/index.ts'
import type { Directory, Person, Roster } from './directory.ts'

/** Reads or commands that one import has in flight, so that it leaves room for bids. */
export const importConcurrency = 16

export interface Step {
  /** Normalised. */
  guest: Guest
  outcome: GuestResult['outcome']
  /** The known person who is this guest. */
  person?: Person | undefined
  /** The earlier step of the same batch that is this guest. */
  repeats?: Step
  /** The number that the guest has or will get; absent for the next free one. */
  paddle?: number | undefined
  readonly details: string[]
}

/** The ids that an earlier import by the caller may have given to this guest. */
export type IdsOf = (guest: Guest) => readonly SubjectId[]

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
): Promise<readonly Step[]> {
  const steps = checkBatch(guests)
  const open = steps.filter(isOpen)
  const limit = pLimit(importConcurrency)
  const { cluster } = directory
  const earlierIds = open.map(({ guest }) => [
    ...idsOf(guest),
    ...(guest.email === undefined ? [] : idsOf(withoutEmail(guest))),
  ])
  const [roster, imported, ...byEmail] = await Promise.all([
    directory.readRoster(),
    cluster.read(reads.people, { ids: earlierIds.flat() }),
    ...open.map(({ guest: { email } }) =>
      email === undefined ? [] : limit(() => cluster.read(reads.peopleByEmail, { email })),
    ),
  ])
  const claimants = await directory.keepVisible(byEmail.flat())
  const matcher = new Matcher(roster, claimants)
  const importedById = new Map(imported.map((person) => [person.id, person]))
  // The surest matches go first, so that a weaker one cannot take their person.
  for (const step of open) matcher.matchByNameAndAddress(step)
  for (const [at, step] of open.entries())
    matcher.take(
      step,
      (earlierIds[at] ?? []).flatMap((id) => importedById.get(id) ?? []),
    )
  for (const step of open) matcher.matchByName(step)
  for (const step of open) matcher.matchByAddress(step)
  for (const step of open) noteDifferences(step)
  if (directory.sale === undefined) for (const step of open) planWithoutSale(step)
  else await planPaddles(directory, roster, open)
  return steps
}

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
    const key = nameKey(guest.name)
    const repeats = earlier.find((one) => one.key === key && areNamesakesOnePerson(one.guest, guest))?.step
    if (repeats !== undefined) {
      steps.push({ guest, outcome: 'unchanged', repeats, details: ['repeats an earlier guest of this list'] })
      continue
    }
    const step: Step = { guest, outcome: 'added', details: [] }
    const owner = earlier.find((one) => guest.email !== undefined && one.guest.email === guest.email)
    if (owner !== undefined) dropSharedAddress(step, owner.guest.name)
    steps.push(step)
    earlier.push({ step, key, guest })
  }
  return steps
}

function dropSharedAddress(step: Step, owner: string): void {
  step.guest = withoutEmail(step.guest)
  step.details.push(`the e-mail address stays with ${owner}, because an address signs in to one account`)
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
    for (const person of [...roster.people, ...claimants]) {
      const key = nameKey(person.name)
      const namesakes = this.#byName.get(key) ?? []
      namesakes.push(person)
      this.#byName.set(key, namesakes)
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
      this.#withAddress(step.guest).filter(({ name }) => nameKey(name) === nameKey(step.guest.name)),
    )
  }

  matchByName(step: Step): void {
    const namesakes = this.#byName.get(nameKey(step.guest.name)) ?? []
    const isSame = (person: Person): boolean => {
      const paddle = this.#roster.paddles.get(person.id)?.paddle
      return areNamesakesOnePerson(step.guest, { ...person, ...(paddle !== undefined && { paddle }) })
    }
    this.take(step, namesakes.filter(isSame))
    if (step.person === undefined && namesakes.some(({ id }) => !this.#taken.has(id)))
      step.details.push(
        'someone else with this name is already registered: check that they are different people',
      )
  }

  /** Anyone can register with an address, so under another name it counts only if it is confirmed or already in the sale. */
  matchByAddress(step: Step): void {
    if (step.person !== undefined) return
    const owners = this.#withAddress(step.guest).filter(
      ({ emailStatus, id }) => emailStatus !== 'unverified' || this.#roster.paddles.has(id),
    )
    this.take(step, owners)
    if (step.person === undefined && owners[0] !== undefined) dropSharedAddress(step, owners[0].name)
  }
}

/** An import never overwrites what is stored, so it says where the list differs. */
function noteDifferences({ details, guest, person }: Step): void {
  if (person === undefined) return
  if (nameKey(person.name) !== nameKey(guest.name))
    details.push(
      `already registered as ${person.name}: if this is someone else, import them without the e-mail address`,
    )
  const different = [
    guest.email !== undefined && guest.email !== person.email && 'e-mail address',
    guest.phone !== undefined && !isSamePhone(guest.phone, person.phone ?? '') && 'phone number',
    guest.postalAddress !== undefined && guest.postalAddress !== person.postalAddress && 'postal address',
  ].filter((field) => field !== false)
  if (different.length > 0)
    details.push(`differs from the stored details, which stay as they are: ${different.join(', ')}`)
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
    else if (numbers.has(guest.paddle))
      refuseStep(step, `paddle ${guest.paddle} belongs to someone else in this sale`)
    else if (free <= 0) refuseStep(step, `a sale can have at most ${limits.paddlesPerSaleMax} paddles`)
    else {
      free -= 1
      if (guest.paddle !== undefined) numbers.add(guest.paddle)
      Object.assign(step, { outcome: person === undefined ? 'added' : 'joined', paddle: guest.paddle })
      if (needsApproval(directory, step))
        details.push(
          'the paddle waits for approval, because this account has not verified its e-mail address',
        )
    }
  }
}
