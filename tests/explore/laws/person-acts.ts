/** Law 4 for acts on a person, and for the history that they leave. */

import { sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import { isGuest } from '../stories/cast.ts'
import type { Act } from '../stories/stage.ts'
import { isPractice, type View } from '../stories/view.ts'
import { listBills, sumTotals } from './bills.ts'
import { isLive, listPayments, listSoldByTimer, type Scene, sumNet } from './episode.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

const details = ['name', 'email', 'phone']

/** Taking a check-in back also takes back the details that were typed with it, unless they have changed again. */
function* checkUndoneCheckIn({ acts, after, before, past, saleId }: Scene): Generator<Verdict> {
  const undo = acts.find(({ name }) => name === 'undoCheckIn')
  const id = decodeURIComponent(undo?.path.split('/').at(-1) ?? '')
  const arrival = past.findLast(
    (episode) =>
      episode.saleId === saleId &&
      episode.acts.some(({ body, name }) => name === 'checkIn' && body.bidderId === id),
  )
  if (arrival === undefined || after.people[id]?.id !== id) return
  // Whoever has signed in with the new address owns the record, and the old address must not get it back (GUEST13).
  const { email, emailStatus } = before.people[id] ?? {}
  if (emailStatus === 'verified' && email !== arrival.before.people[id]?.email) return
  // The same holds for a new number.
  const { textNumber } = before.people[id] ?? {}
  const hasSignedIn = past
    .slice(past.indexOf(arrival))
    .flatMap((episode) => episode.acts)
    .some(({ body, name }) => ['strangerSignsIn', 'signInByText'].includes(name) && body.phone === textNumber)
  if (hasSignedIn && textNumber !== arrival.before.people[id]?.textNumber) return

  // An undo can restore only what the person's latest check-in changed, in any sale (GUEST13).
  const hasLaterCheckIn = past
    .slice(past.indexOf(arrival) + 1)
    .filter((episode) => episode.acts.some(({ body, name }) => name === 'checkIn' && body.bidderId === id))
    .some(
      (episode) =>
        episode.acts.some(({ body }) => body.table !== undefined) ||
        details.some((detail) => episode.before.people[id]?.[detail] !== episode.after.people[id]?.[detail]),
    )
  const rule = 'an undone check-in restores the details'
  if (hasLaterCheckIn) return yield exempt(rule, 'a later check-in has changed the record')

  for (const detail of details) {
    const [first, typed, last, now] = [arrival.before, arrival.after, before, after].map(
      (view) => view.people[id]?.[detail],
    )
    if (first !== typed && typed === last)
      yield check(rule, now !== typed, `${id} had the ${detail} ${first}, and keeps ${now}`)
  }
}

/** The person who now has a purchase or a pledge, or the record that has replaced it. */
function findHolder({ before, after }: Scene, saleId: string, { id, kind }: Json): string | undefined {
  const { donations = [], purchases = [] } = after.findSale(saleId) ?? {}
  if (kind === 'purchase')
    return purchases.find((one) => isLive(one) && (one.id === id || one.replaces === id))?.bidderId
  const stands = ({ status }: Json): boolean => status !== 'cancelled'
  const earlier = before.findSale(saleId)?.donations ?? []
  const pledge = earlier.find((one) => one.id === id)
  const isSuccessor = (one: Json): boolean =>
    one.amount === pledge?.amount && earlier.every((old) => old.id !== one.id)
  const standing = donations.filter(stands)
  const candidates = standing.some((one) => one.id === id)
    ? standing.filter((one) => one.id === id)
    : standing.filter(isSuccessor)
  return (candidates.find((one) => one.bidderId !== pledge?.bidderId) ?? candidates[0])?.bidderId
}

function listHoldings(view: View, saleId: string): Json[] {
  const { donations = [], purchases = [] } = view.findSale(saleId) ?? {}
  return [
    ...purchases.filter(isLive).map((one) => ({ ...one, kind: 'purchase' })),
    ...donations.filter(({ status }) => status !== 'cancelled').map((one) => ({ ...one, kind: 'pledge' })),
  ]
}

/** A swap moves the chosen entries and no others, also after checkout. */
function* checkSwap(scene: Scene): Generator<Verdict> {
  const { acts, before, saleId } = scene
  const { body, preview } = acts.find(({ name }) => name === 'swapPaddles') ?? {}
  if (preview?.entries === undefined) return
  for (const { id, obstacle } of preview.entries)
    yield check(
      'a swap can move what was paid for',
      obstacle !== 'paid',
      `${id} has to stay with the wrong guest`,
    )
  for (const record of listHoldings(before, saleId)) {
    const receiver = before.shareBill(saleId, record.bidderId, preview.bidderId)
      ? preview.withId
      : preview.bidderId
    const expected = body.move?.includes(record.id) ? receiver : record.bidderId
    const holder = findHolder(scene, saleId, record)
    yield check(
      'a swap moves the chosen entries',
      holder === expected,
      `${record.id} should be with ${expected}, and is with ${holder}`,
    )
  }
}

/** The people whose records an act concerns. */
function listSubjects({ before, saleId }: Scene, { body, name, path, preview }: Act): string[] {
  const { paddles = [] } = before.findSale(saleId) ?? {}
  const subjects: Record<string, () => Json[]> = {
    swapPaddles: () => [preview.bidderId, preview.withId],
    linkPeople: () => [body.bidderId],
    mergePaddles: () => [paddles.find(({ linkedTo, paddle }) => paddle === body.from && !linkedTo)?.bidderId],
    blockBidder: () => (body.blocked === false || isPractice(saleId) ? [] : [body.bidderId]),
    undoCheckIn: () => [decodeURIComponent(path.split('/').at(-1) ?? '')],
  }
  return subjects[name]?.() ?? []
}

/** The preview lists each purchase, pledge and payment of the act's people, and the act does what it says. */
function* checkPreview(scene: Scene, act: Act): Generator<Verdict> {
  const { after, before, saleId } = scene
  const subjects = listSubjects(scene, act)
  const { items = [], withheld = 0 } = act.preview?.preview ?? act.preview ?? {}
  if (subjects.length === 0 || withheld > 0) return
  const listed = items.filter((item: Json) => item.saleId === saleId)

  for (const record of listHoldings(before, saleId).filter(({ bidderId }) => subjects.includes(bidderId))) {
    const item = listed.find(({ id }: Json) => id === record.id)
    const holder = findHolder(scene, saleId, record)
    const promised = item?.toId ?? record.bidderId
    yield check(
      `the preview of ${act.name} lists all that the person has`,
      item !== undefined,
      `it leaves out the ${record.kind} ${record.id}`,
    )
    if (item !== undefined)
      yield check(
        `${act.name} does what its preview says`,
        holder !== undefined && after.shareBill(saleId, holder, promised),
        `${record.id} should be with ${promised}, and is with ${holder}`,
      )
  }

  const invoices =
    before.findSale(saleId)?.invoices.filter(({ bidderId }) => subjects.includes(bidderId)) ?? []
  const paid = sumNet(listPayments(invoices))
  if (paid > 0)
    yield check(
      `the preview of ${act.name} lists all that the person has`,
      listed.some(({ kind }: Json) => kind === 'payment' || kind === 'deposit'),
      `it leaves out payments of ${paid}`,
    )

  for (const { bidderId, effect, kind, restoredTo } of items)
    if (effect === 'restored' && details.includes(kind) && after.people[bidderId])
      yield check(
        `${act.name} does what its preview says`,
        after.people[bidderId][kind] === restoredTo,
        `the ${kind} of ${bidderId} should be ${restoredTo} again`,
      )
}

export function* actOnPersonIsPreviewed(scene: Scene): Generator<Verdict> {
  for (const act of scene.acts) yield* checkPreview(scene, act)
  yield* checkUndoneCheckIn(scene)
  yield* checkSwap(scene)
}

const sumCharges = (view: View, saleId: string, withWriteOffs: boolean): number =>
  sumBy(
    listBills(view).filter((bill) => bill.saleId === saleId),
    ({ net, writtenOff }) => (withWriteOffs ? net : net - writtenOff),
  )

/** An act of staff that changes what buyers owe leaves amounts in the sale's history. */
export async function* historyShowsAmounts(scene: Scene): AsyncGenerator<Verdict> {
  const { acts, after, before, saleId, stage, startedAtMs, struck } = scene
  const [act] = acts
  const soldByTimer = sumTotals(listSoldByTimer(scene).filter((one) => one.saleId === saleId))
  // After a merge, one record's credit pays the other's write-off. The person owes the same as before.
  const isMerge = act?.name === 'mergePeople'
  const change = sumCharges(after, saleId, isMerge) - sumCharges(before, saleId, isMerge) - soldByTimer
  if (acts.length !== 1 || act?.actor === undefined || isGuest(act.actor) || struck || change === 0) return

  const entries: Json[] = []
  for (let query: string | undefined = ''; query !== undefined;) {
    const { body } = await stage.deployment.read(`/sales/${saleId}/history${query}`)
    entries.push(...(body.entries ?? []))
    query = body.next && `?after=${encodeURIComponent(body.next)}`
  }
  const recent = entries.filter(({ at }) => at >= startedAtMs)
  if (recent.length > 0)
    yield check(
      `the history of ${act.name} has amounts`,
      recent.some(({ amounts }) => amounts?.length > 0),
      `buyers owe ${change} more, and it says: ${JSON.stringify(recent)}`,
    )
}
