/** HTTP handlers of check-in. Source: docs/internals/spec.md GUEST1. */

import { omit } from 'es-toolkit'
import { matchPerson } from '../../../../protocol/auctions/search.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import type { PreviewBody } from '../../../../protocol/office/billing/previews.ts'
import type { DoorBody, DoorGuestBody } from '../../../../protocol/office/door.ts'
import { foldWords, isStandIn } from '../../../../protocol/office/same-guest.ts'
import { belongsTo } from '../../../../protocol/sales/practice.ts'
import { type PersonView, type Rejected, reads, type SaleView } from '../../../../state-cluster/index.ts'
import { may } from '../../../engine/access/policy.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { identityOf, invalid, propose } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { emptyPreview, readActPreview } from '../../billing/act-preview.ts'
import { sendToBook } from '../../billing/find-book.ts'
import { toPledgeBody } from '../../billing/giving/pledges.ts'
import { readPeople } from '../../directory/contacts.ts'
import { Directory, type Entry } from '../../directory/directory.ts'
import type { PeopleContext } from '../../directory/routes.ts'
import { type Query, readQuery } from '../../directory/search.ts'
import { noPracticeTexts, planConsent, saveConsent } from '../../texts/consent.ts'
import type { Texts } from '../../texts/texts.ts'
import { type Correction, planCorrection } from './details.ts'
import { describeRestored, planRestoration, withEarlierDetails } from './earlier-details.ts'
import { tellOldNumber } from './recovery.ts'
import { checkInSubstitute, removeUnusedSubstitute } from './substitutes.ts'

type Context = PeopleContext & {
  readonly texts: Texts
  readonly revoked: () => Promise<unknown>
}

/** By guest. */
interface Arrivals {
  readonly times: ReadonlyMap<SubjectId, number>
  /** The absent guest of each substitute. */
  readonly absent: ReadonlyMap<SubjectId, SubjectId>
  /** The substitute of each absent guest. */
  readonly substitutes: ReadonlyMap<SubjectId, SubjectId>
}

const guestsShown = 30
/** A table as the pages name it, in each of their languages. */
const tablePattern = /^(?:table|mesa) ?(.+)$/
const collator = new Intl.Collator('en', { numeric: true })

export function doorHandlers(context: Context) {
  return {
    showDoor: (call, _, sale) => showDoor(call, sale),
    checkIn: (call, body, sale) => checkIn(context, call, sale, body),
    undoCheckIn: (call, _, sale) => undoCheckIn(context, call, sale),
    previewAct: (call, _, sale) => previewAct(call, sale),
  } satisfies Partial<Handlers>
}

const noSuchGuest = (): HttpAnswer =>
  problemAnswer('not_found', { detail: 'this sale has no such guest: add them first' })

const explain = (reply: Rejected): HttpAnswer =>
  rejectionAnswer(reply, {
    details: {
      state_changed:
        reply.field === 'substituted'
          ? 'somebody else has already taken the seat of this guest'
          : 'this guest is checked in already: to correct their details or paddle, send `again`',
      not_admitted: "this guest's paddle was refused: approve it first",
      paddle_taken: 'somebody else has that paddle: choose a free number',
    },
  })

async function readArrivals({ cluster }: Call, sale: SaleView): Promise<Arrivals> {
  const arrivals = await cluster.read(reads.arrivals, { bookId: sale.id })
  const swaps = arrivals.flatMap(({ guestId, insteadOf }) =>
    insteadOf ? [[guestId, insteadOf] as const] : [],
  )
  return {
    times: new Map(arrivals.map(({ atMs, guestId }) => [guestId, atMs])),
    absent: new Map(swaps),
    substitutes: new Map(swaps.map(([guestId, insteadOf]) => [insteadOf, guestId])),
  }
}

async function describe(
  directory: Directory,
  entries: readonly Entry[],
  { absent, substitutes, times }: Arrivals,
): Promise<DoorGuestBody[]> {
  const guests = await directory.describe(entries.slice(0, guestsShown))
  const otherIds = guests.flatMap(({ id }) => [absent.get(id) ?? [], substitutes.get(id) ?? []].flat())
  const others = await readPeople(directory.cluster, otherIds)
  const findName = (id: SubjectId | undefined): string | undefined =>
    others.find((one) => one.id === id)?.name
  return guests.map((guest) => {
    const arrivedAt = times.get(guest.id)
    const [insteadOf, replacedBy] = [absent, substitutes].map((ids) => findName(ids.get(guest.id)))
    return {
      ...(replacedBy === undefined ? guest : { ...omit(guest, ['table']), replacedBy }),
      ...(arrivedAt !== undefined && { arrivedAt }),
      ...(insteadOf !== undefined && { insteadOf }),
    }
  })
}

/** Returns the matches, the best first. */
function search(directory: Directory, entries: readonly Entry[], query: Query): Entry[] {
  const matches = matchPerson(query.text)
  const [, wantedTable] = tablePattern.exec(foldWords(query.text)) ?? []
  const rank = ({ paddle, person }: Entry): number => {
    const { party = '', table = '' } = directory.findSeat(person.seats)
    const isPaddle = paddle?.paddle === query.paddle
    if (query.isPaddleOnly) return [isPaddle, table.replace(/\D/g, '') === query.text].indexOf(true)
    if (wantedTable !== undefined) {
      if (foldWords(table).replace(tablePattern, '$1') === wantedTable) return 0
      // Table 3 is not table 13.
      if (/^\d+$/.test(wantedTable)) return table.replace(/\D/g, '') === wantedTable ? 0 : -1
    }
    const seated = { ...person, name: `${person.name} ${party} ${table}` }
    return [isPaddle, matches({ name: person.name }), matches(seated)].indexOf(true)
  }
  return entries
    .map((entry) => ({ ...entry, rank: rank(entry) }))
    .filter(({ rank }) => rank >= 0)
    .sort((one, other) => one.rank - other.rank || collator.compare(one.person.name, other.person.name))
}

async function showDoor(call: Call<HttpQueryOf<'door'>>, sale: SaleView): Promise<HttpAnswer> {
  const { cluster, identity, query } = call
  const directory = new Directory(cluster, identityOf(call), sale)
  const [{ paddles, people }, arrivals, pledges] = await Promise.all([
    directory.readRoster(),
    readArrivals(call, sale),
    may(identity, 'pledges.enter', sale) ? cluster.read(reads.waitingPledges, { bookId: sale.id }) : [],
  ])
  const entries = people.map((person) => ({ person, paddle: paddles.get(person.id) }))
  const { substitutes, times } = arrivals
  const coming = entries.filter(({ person: { id } }) => times.has(id) || !substitutes.has(id))
  const waiting = coming.filter(({ paddle }) => paddle?.status === 'waiting')
  const expected = [...coming.filter(({ paddle }) => paddle?.status === 'approved'), ...waiting]
  const listed = {
    all: entries,
    arrived: expected.filter(({ person }) => times.has(person.id)),
    awaited: expected.filter(({ person }) => !times.has(person.id)),
  }
  const found = search(
    directory,
    listed[query.show ?? 'all'],
    await readQuery(cluster, sale.id, query.q ?? ''),
  )
  return jsonAnswer(200, {
    expected: expected.length,
    arrived: listed.arrived.length,
    guests: await describe(directory, found, arrivals),
    hasMore: found.length > guestsShown,
    waitingPaddles: await describe(directory, waiting, arrivals),
    waitingPledges: pledges.map((pledge) => {
      const name = people.find(({ id }) => id === pledge.bidderId)?.name
      return { ...toPledgeBody(pledge, sale.terms.currency), ...(name !== undefined && { name }) }
    }),
  } satisfies DoorBody)
}

/** Finds only a guest whose contact details the caller may see. */
export async function findGuest(
  call: Call,
  sale: SaleView,
  bidderId: SubjectId,
): Promise<DoorGuestBody | undefined> {
  const directory = new Directory(call.cluster, identityOf(call), sale)
  const paddle = isId(bidderId) && (await call.cluster.read(reads.paddle, { saleId: sale.id, bidderId }))
  if (!paddle || !(directory.isOperator || paddle.disclosure === 'contact')) return undefined
  return (await describe(directory, await directory.readHolders([paddle]), await readArrivals(call, sale)))[0]
}

async function showGuest(call: Call, sale: SaleView, guestId: SubjectId): Promise<HttpAnswer> {
  const guest = await findGuest(call, sale, guestId)
  return guest === undefined ? noSuchGuest() : jsonAnswer(200, guest)
}

/** The arrival is recorded before the details, so only one of two volunteers can name a placeholder. */
async function checkIn(
  context: Context,
  call: Call,
  sale: SaleView,
  body: HttpBodyOf<'checkIn'>,
): Promise<HttpAnswer> {
  const {
    again = false,
    approve: approves = false,
    bidderId: guestId,
    paddle: number,
    substitute,
    texts,
    ...details
  } = body
  const { cluster } = call
  const person =
    (await findGuest(call, sale, guestId)) && (await cluster.read(reads.person, { buyerId: guestId }))
  if (person === undefined) return noSuchGuest()
  if (texts !== undefined && !belongsTo(person.id, sale.id)) return invalid(noPracticeTexts)
  if (substitute) return await seatSubstitute(context, call, sale, person, body)

  const correction = await planCorrection(call, context.texts, sale.id, person, details)
  if ('headers' in correction) return correction
  const { command, recovers } = correction
  const consent = await planConsent(context.texts, call, person, { texts, phone: command?.phone, recovers })
  if (consent.refusal !== undefined) return consent.refusal

  const reply = await sendToBook(call, sale, 'check_in', {
    guestId,
    hasArrived: true,
    approves,
    again,
    ...(number !== undefined && { number }),
  })
  if (!reply.ok) return explain(reply)

  const refusal =
    (await saveCorrection(context, call, sale, person, correction)) ?? (await saveConsent(call, consent))
  if (refusal !== undefined) return refusal
  return await showGuest(call, sale, guestId)
}

/** Resolves with the refusal, if there is one. */
async function saveCorrection(
  context: Context,
  call: Call,
  sale: SaleView,
  person: PersonView,
  { command, recovers }: Correction,
): Promise<HttpAnswer | undefined> {
  const { cluster } = call
  if (command === undefined) return undefined

  // Undoing the check-in must not let a stranger back in.
  const change = recovers ? command : await withEarlierDetails(cluster, sale.id, person, command)
  // A placeholder often has the address of its host, whose own account has not changed.
  const isPlaceholder = !recovers && isStandIn(person.name)
  const reply = await (isPlaceholder
    ? propose(cluster, firstGroup(cluster), change)
    : context.warnings.change(call, change))
  if (!reply.ok) return rejectionAnswer(reply)
  if (person.tokensValidAfterMs > 0) await context.revoked()
  if (recovers) await tellOldNumber(call, context.texts, person)
  return undefined
}

/** A number that gets no texts does not undo the check-in. The response shows whether texts are on. */
async function seatSubstitute(
  context: Context,
  call: Call,
  sale: SaleView,
  absent: PersonView,
  body: HttpBodyOf<'checkIn'>,
): Promise<HttpAnswer> {
  const seated = await checkInSubstitute(context, call, sale, absent, body)
  if (typeof seated !== 'string') return 'headers' in seated ? seated : explain(seated)

  const person = body.texts && (await call.cluster.read(reads.person, { buyerId: seated }))
  if (person) await saveConsent(call, await planConsent(context.texts, call, person, { texts: true }))
  return await showGuest(call, sale, seated)
}

async function previewAct(call: Call<HttpQueryOf<'preview'>>, sale: SaleView): Promise<HttpAnswer> {
  const { cluster, params, query } = call
  const bidderId = params['subject'] as SubjectId
  // Staff may block somebody who has no paddle yet.
  if (query.act === 'block')
    return jsonAnswer(
      200,
      isId(bidderId) ? await readActPreview(call, sale.id, { act: 'block', bidderId }) : emptyPreview,
    )

  const person =
    (await findGuest(call, sale, bidderId)) && (await cluster.read(reads.person, { buyerId: bidderId }))
  if (person === undefined) return noSuchGuest()
  const preview = await readActPreview(call, sale.id, { act: 'undo_check_in', bidderId })
  const { restored } = await planRestoration(cluster, sale.id, person)
  const items = [
    ...restored.map((detail) => describeRestored(person, detail)),
    ...preview.items.filter(({ kind }) => restored.every(({ field }) => field !== kind)),
  ]
  return jsonAnswer(200, { ...preview, items } satisfies PreviewBody)
}

async function restoreDetails(
  { warnings }: Context,
  call: Call,
  sale: SaleView,
  buyerId: SubjectId,
): Promise<Rejected | undefined> {
  const { cluster } = call
  const person = await cluster.read(reads.person, { buyerId })
  const plan = person && (await planRestoration(cluster, sale.id, person))
  if (person === undefined || plan?.command === undefined) return undefined

  // The check-in told this address that it was replaced, unless it was a placeholder's.
  const { command } = plan
  const isPlaceholder = isStandIn(command.name ?? person.name)
  const reply = await (isPlaceholder
    ? propose(cluster, firstGroup(cluster), command)
    : warnings.restore(call, command, person))
  return reply.ok ? undefined : reply
}

/** The wrong person may have asked for texts, at the door or with its code. A number that its owner has verified stays. */
async function forgetNumberSince({ cluster }: Call, buyerId: SubjectId, sinceMs: number): Promise<void> {
  const { consent, status } = (await cluster.read(reads.person, { buyerId }))?.mobile ?? {}
  if (consent !== undefined && consent.atMs >= sinceMs && status !== 'verified')
    await propose(cluster, firstGroup(cluster), { type: 'end_texts', buyerId, reason: 'mistake' })
}

/** The code ends and the details return before the arrival ends, so that a failure leaves an undo to retry. */
async function undoCheckIn(context: Context, call: Call, sale: SaleView): Promise<HttpAnswer> {
  const guestId = call.params['subject'] as SubjectId
  const guest = await findGuest(call, sale, guestId)
  if (guest === undefined) return noSuchGuest()
  if (guest.arrivedAt !== undefined) {
    const subject = subjectOf(identityOf(call))
    const ended = await propose(call.cluster, firstGroup(call.cluster), {
      type: 'revoke_links',
      issuer: subject,
      by: { subject },
      ofCheckIn: { guestId: guest.id, saleId: sale.id, atMs: guest.arrivedAt },
    })
    if (!ended.ok) return rejectionAnswer(ended)
    await context.revoked()
    if (belongsTo(guestId, sale.id)) await forgetNumberSince(call, guestId, guest.arrivedAt)
  }
  // After paddles were joined, the arrival is marked on the kept paddle, but the details are the named guest's own.
  const refusal = await restoreDetails(context, call, sale, guestId)
  if (refusal !== undefined) return rejectionAnswer(refusal)

  const absentId = (await readArrivals(call, sale)).absent.get(guest.id)
  const undo = { guestId, hasArrived: false, approves: false, again: false }
  const reply = await sendToBook(call, sale, 'check_in', { ...undo })
  if (!reply.ok) return explain(reply)
  if (absentId === undefined) return await showGuest(call, sale, guestId)

  const substitute = await findGuest(call, sale, guestId)
  await removeUnusedSubstitute(call, sale, guestId)
  return substitute === undefined
    ? noSuchGuest()
    : jsonAnswer(200, { ...substitute, seatReturnedTo: absentId } satisfies DoorGuestBody)
}
