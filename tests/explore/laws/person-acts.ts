/** Law 4 for acts on a person, and for the history that they leave. */
import { sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import { isGuest } from '../stories/cast.ts'
import type { View } from '../stories/view.ts'
import { listBills } from './bills.ts'
import { type Breach, isLive, type Scene } from './episode.ts'

const details = ['name', 'email', 'phone']

/** Taking a check-in back also takes back the details that were typed with it, unless they have changed again. */
function* checkUndoneCheckIn({ acts, after, before, past, saleId }: Scene): Generator<Breach> {
  const undo = acts.find(({ name }) => name === 'undoCheckIn')
  const id = decodeURIComponent(undo?.path.split('/').at(-1) ?? '')
  const arrival = past.findLast(
    (episode) =>
      episode.saleId === saleId &&
      episode.acts.some(({ body, name }) => name === 'checkIn' && body.bidderId === id),
  )
  if (arrival === undefined || after.people[id]?.id !== id) return
  for (const detail of details) {
    const [first, typed, last, now] = [arrival.before, arrival.after, before, after].map(
      (view) => view.people[id]?.[detail],
    )
    if (first !== typed && typed === last && now === typed)
      yield ['an undone check-in restores the details', `${id} had the ${detail} ${first}, and keeps ${now}`]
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
function* checkSwap(scene: Scene): Generator<Breach> {
  const { acts, before, saleId } = scene
  const { body, preview } = acts.find(({ name }) => name === 'swapPaddles') ?? {}
  if (preview?.entries === undefined) return
  for (const { id, obstacle } of preview.entries)
    if (obstacle === 'paid')
      yield ['a swap can move what was paid for', `${id} has to stay with the wrong guest`]
  for (const record of listHoldings(before, saleId)) {
    const receiver = record.bidderId === preview.bidderId ? preview.withId : preview.bidderId
    const expected = body.move?.includes(record.id) ? receiver : record.bidderId
    const holder = findHolder(scene, saleId, record)
    if (holder !== expected)
      yield [
        'a swap moves the chosen entries',
        `${record.id} should be with ${expected}, and is with ${holder}`,
      ]
  }
}

export function* actOnPersonIsPreviewed(scene: Scene): Generator<Breach> {
  yield* checkUndoneCheckIn(scene)
  yield* checkSwap(scene)
}

const sumCharges = (view: View, saleId: string): number =>
  sumBy(
    listBills(view).filter((bill) => bill.saleId === saleId),
    ({ net, writtenOff }) => net - writtenOff,
  )

/** An act of staff that changes what buyers owe leaves amounts in the sale's history. */
export async function* historyShowsAmounts({
  acts,
  after,
  before,
  saleId,
  stage,
  startedAtMs,
  struck,
}: Scene): AsyncGenerator<Breach> {
  const [act] = acts
  const change = sumCharges(after, saleId) - sumCharges(before, saleId)
  if (acts.length !== 1 || act?.actor === undefined || isGuest(act.actor) || struck || change === 0) return
  const entries: Json[] = []
  for (let query: string | undefined = ''; query !== undefined; ) {
    const { body } = await stage.deployment.read(`/sales/${saleId}/history${query}`)
    entries.push(...(body.entries ?? []))
    query = body.next && `?after=${encodeURIComponent(body.next)}`
  }
  const recent = entries.filter(({ at }) => at >= startedAtMs)
  if (recent.length > 0 && !recent.some(({ amounts }) => amounts?.length > 0))
    yield [
      `the history of ${act.name} has amounts`,
      `buyers owe ${change} more, and it says: ${JSON.stringify(recent)}`,
    ]
}
