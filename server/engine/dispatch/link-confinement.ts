/**
 * Confines a token from a clerk's link to its sale, because the clerk may have kept a copy.
 *
 * An operation is allowed if it names the sale or a part of it, or is listed here. So a new operation is closed by default.
 * Source: docs/reference/spec.md PERMIT7.
 */
import type { OperationId } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { subscriptionOf } from '../../../protocol/web-push.ts'
import { reads } from '../../../state-cluster/index.ts'
import { isAccountInUse } from '../../office/directory/account-use.ts'
import { reaches } from '../auth/link-scope.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import { identityOf } from '../http/call-parts.ts'
import type { Call, Outcome } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

/** Streams confine their own events (stream-pages.ts). */
const ofAccount: ReadonlySet<OperationId> = new Set([
  'showBuyer',
  'changeBuyer',
  'registerBuyer',
  'renewToken',
  'finishEmailSignIn',
  'checkEmailCode',
  'listEndpoints',
  'setEndpoint',
  'removeEndpoint',
  'readStream',
  'readStreamOf',
])

/** Lists across sales, from which the other sales' entries are removed. */
const lists: ReadonlySet<OperationId> = new Set([
  'listOwnBids',
  'listBuyerInvoices',
  'listBills',
  'listBuyerPurchases',
  'listBuyerOffers',
  'listOffers',
  'listSaleOrders',
  'showWatchList',
])

const refuse = (what: string): HttpAnswer =>
  problemAnswer('role_missing', {
    detail: `a sign-in link from the staff ${what}: sign in by e-mail, or ask an operator`,
  })

export async function confineToSale(
  id: OperationId,
  { permission }: Operation,
  call: Call,
  body: unknown,
  dispatch: (call: Call, body: unknown) => Outcome,
): Promise<HttpAnswer> {
  const { identity, params } = call
  if (lists.has(id)) return dropOtherSales(call, await dispatch(call, body))
  if (ofAccount.has(id))
    return (
      (await refuseLastingAccess(
        call,
        id === 'finishEmailSignIn' || id === 'checkEmailCode' ? {} : Object(body),
      )) ?? dispatch(call, body)
    )
  if (reaches(identity, params['auctionId'] ?? params['id'] ?? Object(body).auctionId ?? ''))
    return dispatch(call, body)
  return permission === 'public'
    ? dispatch({ ...call, identity: undefined }, body)
    : refuse('works in one sale only')
}

/** An address or a webhook would outlast the token. */
async function refuseLastingAccess(
  call: Call,
  { email, endpoint, url = endpoint }: Readonly<Record<string, string | undefined>>,
): Promise<HttpAnswer | undefined> {
  if (url !== undefined && subscriptionOf(url) === undefined) return refuse('cannot add a webhook')
  if (email === undefined) return undefined
  const person = await call.cluster.read(reads.person, { buyerId: identityOf(call).subject })
  const isChange = person !== undefined && email !== (person.email ?? '')
  return isChange && (person.emailStatus === 'vouched' || (await isAccountInUse(call.cluster, person)))
    ? refuse('cannot change a confirmed address, or any address after a bid or a saved card')
    : undefined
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
