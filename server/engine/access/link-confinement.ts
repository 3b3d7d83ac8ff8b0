/**
 * Confines a token from a clerk's link to its sale, because the clerk may have kept a copy.
 *
 * Each operation declares its scope, in `link`. Streams confine their own events (stream-pages.ts).
 * Source: docs/internals/spec.md PERMIT7.
 */
import type { Operation } from '../../../protocol/operations/operation.ts'
import { reaches } from '../auth/link-scope.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import type { Call, Outcome } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { readField } from './fields.ts'

export const refuseLink = (what: string): HttpAnswer =>
  problemAnswer('role_missing', {
    detail: `a sign-in link from the staff ${what}: sign in by e-mail, or ask an operator`,
  })

export async function confineToSale(
  { link = 'none', permission }: Operation,
  call: Call,
  body: unknown,
  dispatch: (call: Call, body: unknown) => Outcome,
): Promise<HttpAnswer> {
  if (link === 'list') return dropOtherSales(call, await dispatch(call, body))
  const isAllowed =
    link === 'account' ||
    (link !== 'none' && reaches(call.identity, String(readField({ path: call.params, body }, link))))
  if (isAllowed) return dispatch(call, body)
  return permission === 'public'
    ? dispatch({ ...call, identity: undefined }, body)
    : refuseLink('works in one sale only')
}

function dropOtherSales({ identity }: Call, answer: HttpAnswer): HttpAnswer {
  if (answer.status !== 200 || typeof answer.body !== 'string') return answer
  const isShown = (entry: string | { readonly auctionId?: string; readonly id?: string }): boolean =>
    reaches(identity, typeof entry === 'string' ? entry : (entry.auctionId ?? entry.id ?? ''))
  const fields = Object.entries(JSON.parse(answer.body))
  return jsonAnswer(
    200,
    Object.fromEntries(
      fields.map(([name, value]) => [name, Array.isArray(value) ? value.filter(isShown) : value]),
    ),
  )
}
