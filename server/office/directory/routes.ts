/**
 * HTTP handlers with which staff search people, add a walk-in and import a guest list.
 *
 * Source: docs/reference/protocol.md, "People".
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import { parseMobile } from '../../../lib/texts/numbers.ts'
import type { TextAccount } from '../../../lib/texts/settings.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { isId } from '../../../protocol/ids.ts'
import type {
  GuestResult,
  ListedPerson,
  PeopleBody,
  PeopleImportedBody,
  PersonBody,
} from '../../../protocol/office/guests.ts'
import { checkGuest } from '../../../protocol/office/same-guest.ts'
import { normalisePhone } from '../../../protocol/values/contact.ts'
import { reads, type SaleView } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { ClientLimits } from '../../engine/auth/client-limits.ts'
import { jsonAnswer, problemAnswer, rateAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf, invalid, propose } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { ServerMetrics } from '../../engine/metrics.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import type { AccountWarnings } from './account-warnings.ts'
import { Directory } from './directory.ts'
import { Enrolment, type EnrolmentContext } from './enrolment.ts'
import type { RefuseEdit } from './guest-updates.ts'
import { findDuplicates, searchPeople } from './search.ts'

export interface PeopleContext extends EnrolmentContext {
  readonly warnings: AccountWarnings
  readonly clientLimits: Pick<ClientLimits, 'registration'>
  readonly clock: Clock
  readonly texts: { readAccount(): Promise<TextAccount | undefined> }
  readonly metrics: Pick<ServerMetrics, 'rateLimited'>
}

type MarkPeople = (directory: Directory, people: ListedPerson[]) => Promise<ListedPerson[]>
type UseDirectory = (directory: Directory) => HttpAnswer | Promise<HttpAnswer>

export function peopleHandlers(context: PeopleContext, refuseEdit: RefuseEdit, markConsignors: MarkPeople) {
  return {
    listPeople: (call, _, sale) =>
      withDirectory(call, sale, async (directory) => {
        const { after, limit, q = '' } = call.query
        const isCursor =
          after === undefined || (directory.sale === undefined ? isId(after) : /^\d{1,15}$/.test(after))
        if (!isCursor) return invalid('after must be the `next` of a page')
        const { entries, next } = await searchPeople(directory, q, after, limit)
        const described = await addArrivals(directory, await directory.describe(entries))
        const listed = await markConsignors(directory, described)
        const account = await context.texts.readAccount()
        const people = account
          ? await Promise.all(listed.map((one) => addTextObstacle(account, one)))
          : listed
        return jsonAnswer(200, { people, ...(next !== undefined && { next }) } satisfies PeopleBody)
      }),
    addPerson: (call, body, sale) =>
      withinRateLimit(context, call, sale, (directory) => addPerson(context, call, directory, body)),
    importPeople: (call, { dryRun = false, people, update = false }, sale) =>
      withinRateLimit(context, call, sale, async (directory) => {
        const enrolment = await Enrolment.open(context, directory)
        const results = await enrolment.importGuests(people, {
          dryRun,
          update,
          refuseEdit,
          saveChange: (command) => context.warnings.change(call, command),
        })
        const account = dryRun ? await context.texts.readAccount() : undefined
        const shown = await Promise.all(
          results.map((one, at) => addTextNumber(account, one, people[at]?.phone)),
        )
        return jsonAnswer(200, { dryRun, results: shown } satisfies PeopleImportedBody)
      }),
  } satisfies Partial<Handlers>
}

async function addTextNumber(
  account: TextAccount | undefined,
  result: GuestResult,
  phone = '',
): Promise<GuestResult> {
  const written = normalisePhone(phone)
  if (account === undefined || !written.ok) return result
  return { ...result, textNumber: (await parseMobile(written.value, account.countries)).number ?? null }
}

async function addTextObstacle({ countries }: TextAccount, person: ListedPerson): Promise<ListedPerson> {
  const written = person.textNumber ?? person.phone
  const cause = written && (await parseMobile(written, countries)).cause
  return cause ? { ...person, textObstacle: cause } : person
}

async function addArrivals({ cluster, sale }: Directory, people: PersonBody[]): Promise<ListedPerson[]> {
  if (sale === undefined) return people
  const arrivals = await cluster.read(reads.arrivals, { bookId: sale.id })
  const times = new Map(arrivals.map(({ atMs, guestId }) => [guestId, atMs]))
  const replaced = new Set(arrivals.map(({ insteadOf }) => insteadOf))

  return people.map((person) => {
    const arrivedAt = times.get(person.id)
    if (arrivedAt !== undefined) return { ...person, arrivedAt }
    return replaced.has(person.id) ? { ...person, isReplaced: true } : person
  })
}

async function withDirectory(call: Call, sale: SaleView | undefined, use: UseDirectory): Promise<HttpAnswer> {
  const { cluster } = call
  return use(new Directory(cluster, identityOf(call), sale))
}

/** A request counts as one registration, however many guests it has. */
function withinRateLimit(
  context: PeopleContext,
  call: Call,
  sale: SaleView | undefined,
  use: UseDirectory,
): Promise<HttpAnswer> {
  return withDirectory(call, sale, (directory) => limitRegistration(context, call) ?? use(directory))
}

/** Counts one registration towards the caller's rate limit. Returns the refusal if the limit is exceeded. */
export function limitRegistration(
  { clientLimits, clock, metrics }: Pick<PeopleContext, 'clientLimits' | 'clock' | 'metrics'>,
  call: Call,
): HttpAnswer | undefined {
  const waitMs = clientLimits.registration(call.identity, call.address, clock.monotonicMs())
  if (waitMs === 0) return undefined
  metrics.rateLimited.add(1, { what: 'registration' })
  return rateAnswer(waitMs)
}

async function addPerson(
  context: PeopleContext,
  call: Call,
  directory: Directory,
  { allowDuplicate = false, saleId, ...given }: HttpBodyOf<'addPerson'>,
): Promise<HttpAnswer> {
  const checked = checkGuest(given)
  if (!checked.ok) return invalid(`${checked.field} ${checked.fault}`)
  const { guest } = checked
  if (guest.paddle !== undefined && saleId === undefined)
    return problemAnswer('terms_invalid', { detail: 'a paddle belongs to a sale: choose the sale (saleId)' })
  const { cluster } = call
  const enrolment = await Enrolment.open(context, directory)
  const buyerId = enrolment.deriveId('walk-in', [call.requestId, guest, saleId])
  const [earlier, roster] = await Promise.all([
    cluster.read(reads.person, { buyerId }),
    directory.readRoster(),
  ])
  // A retry finds its own record, which is no duplicate.
  if (earlier === undefined) {
    const duplicates = allowDuplicate ? [] : await findDuplicates(directory, roster, guest)
    if (duplicates.length > 0)
      return problemAnswer('likely_duplicate', {
        detail: 'use one of `duplicates`, or send the request again with allowDuplicate',
        duplicates,
      })
    if ([...roster.paddles.values()].some(({ paddle }) => paddle === guest.paddle))
      return problemAnswer('paddle_taken', {
        detail: `paddle ${guest.paddle} is taken: choose a free number, or leave it out to get the next one`,
      })
    const reply = await enrolment.register(buyerId, guest)
    if (!reply.ok && reply.code !== 'duplicate_request_differs') return rejectionAnswer(reply)
  }
  const person = await cluster.read(reads.person, { buyerId })
  if (person === undefined)
    return problemAnswer('duplicate_request_differs', {
      detail: 'the person whom this Idempotency-Key added was removed: use a new key',
    })
  if (!roster.paddles.has(buyerId)) {
    const reply = await enrolment.admit(buyerId, guest.paddle, 'approved')
    if (!reply.ok) {
      // Someone took the number or the last paddle in the meantime. A refusal must leave no record behind.
      await propose(context.cluster, firstGroup(cluster), { type: 'remove_buyer', buyerId })
      return rejectionAnswer(reply)
    }
  }
  const paddle = saleId && (await cluster.read(reads.paddle, { saleId, bidderId: buyerId }))
  const [body] = await directory.describe([{ person, paddle }])
  return jsonAnswer(201, body)
}
