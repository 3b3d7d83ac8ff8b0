/** Takes one lot from its creation to its end, with every operation of the registry that names a lot. */
import { range } from 'es-toolkit'
import type { Random } from '../../lib/runtime/random.ts'
import { httpBodies } from '../../protocol/http/http-bodies.ts'
import { type OperationId, operations } from '../../protocol/operations/index.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import { pickWeighted, shuffle } from './choices.ts'
import type { Experience } from './experience.ts'
import type { Json } from './steps.ts'

const registry: Readonly<Record<OperationId, Operation>> = operations

function hasField(id: OperationId, name: string): boolean {
  const { body } = registry[id]
  return body !== undefined && name in httpBodies[body].shape
}

export const onLot = (Object.keys(registry) as OperationId[]).filter(
  (id) => /^\/auctions?\/:id/.test(registry[id].path) || hasField(id, 'auctionId'),
)
const writes = onLot.filter((id) => registry[id].method !== 'GET')
const withAmount = writes.filter((id) => hasField(id, 'amount'))
/** Staff have many more operations, but bidders send most of a real sale's requests. */
const weigh = (id: OperationId): number => (registry[id].allow?.includes('bidder') ? 15 : 1)

/** Resolves with the response's body, or with `undefined` for a refusal. */
type Send = (id: OperationId, fullness?: number, fixed?: object) => Promise<Json>

/** `boundaries` are the amounts in the lot's terms. Returns the last view of the lot. */
export async function playLot(
  created: Json,
  boundaries: readonly number[],
  experience: Experience,
  random: Random,
  send: Send,
): Promise<Json> {
  let lot = created
  const hasEnded = (): boolean => !['scheduled', 'open', 'paused'].includes(lot.status)
  const describe = (id: OperationId): string =>
    [id, lot.status, lot.format, ...Object.keys(lot.formatTerms ?? {})].join()
  const estimateProgress = (id: OperationId): number => experience.estimateProgress(describe(id))

  async function act(id: OperationId, amount?: number): Promise<void> {
    const situation = describe(id)
    const hadEnded = hasEnded()
    const response = await (amount === undefined ? send(id) : send(id, 0.2, { amount }))
    if (response === undefined) return experience.record(situation, 'refused')
    lot = (response.id === lot.id && response.format ? response : await send('showAuction')) ?? {}
    experience.record(situation, hasEnded() && !hadEnded ? 'ended' : 'continued')
  }
  const goOn = () => act(pickWeighted(random, writes, (id) => estimateProgress(id) * weigh(id)))

  /** Rules change at a boundary, so the operations that take an amount all try the same one near it. */
  async function probeBoundary(): Promise<void> {
    const amount =
      pickWeighted(random, boundaries, (one) => (one > lot.askingBid ? 5 : 1)) + random.pick([-1, 0, 1, 1, 2])
    for (const id of shuffle(random, withAmount))
      if (random.chance(1.3 * estimateProgress(id))) await act(id, amount)
  }

  if (lot.status === 'scheduled') {
    while (random.chance(0.4)) await goOn()
    await act('openLot')
  }
  if (random.chance(0.8)) await act('placeBid', lot.askingBid)
  if (random.chance(0.6)) await probeBoundary()
  else for (const _ of range(2 + random.below(12))) if (!hasEnded()) await goOn()
  const untried = new Set(writes)
  while (!hasEnded() && random.chance(0.9) && untried.size > 0) {
    const id = pickWeighted(
      random,
      [...untried],
      (one) => experience.estimateEnding(describe(one)) * weigh(one),
    )
    untried.delete(id)
    await act(id)
  }
  while (random.chance(0.3)) await goOn()
  return lot
}
