/** The replies with which a task waits for the books or for staff. */
import type { Reply, Request } from '../kit/party.ts'
import type { Facts, Wait } from '../schema/events.ts'

export const unknown: Reply = { answer: 'unknown' }

export const hasHeard = ({ path = [] }: Pick<Request, 'path'>, type: string): boolean =>
  path.some(([, , heard]) => heard === type)

/** The order is looked at again when the books change, and otherwise with growing delays. */
export const waitFor = (waitsFor: Wait, facts: Facts = {}): Reply => ({
  answer: 'waiting',
  facts: { ...facts, waitsFor },
})

/** Parks the order until staff have settled something in the books. */
export const parkForBooks = (reason: string): Reply => ({
  answer: 'parked',
  reason,
  facts: { waitsFor: 'staff' },
})

/** Parks the order until an operator retries it. Returns undefined once that has happened. */
export function parkOnce(
  { request }: { readonly request: Request },
  cause: string,
  reason: string,
): Reply | undefined {
  const { parkedFor = [] } = request.facts
  if (parkedFor.includes(cause)) return undefined
  return { answer: 'parked', reason, facts: { waitsFor: 'retry', parkedFor: [...parkedFor, cause] } }
}
