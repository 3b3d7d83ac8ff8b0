/**
 * HTTP handlers for a buyer's additional webhooks.
 *
 * Only the buyer and operators can see or change them. A secret appears only in the response that creates it.
 * Source: docs/reference/protocol.md, "Notifications"; docs/internals/spec.md ENDPOINT1 to ENDPOINT4.
 */

import { type NotificationKind, signerOf } from '../../../../protocol/auctions/notifications.ts'
import type { EndpointBody, EndpointsBody } from '../../../../protocol/http/http-answers.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import { type BuyerView, type Cluster, type Command, reads } from '../../../../state-cluster/index.ts'
import { nameBackend } from '../../../engine/access/revoked.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { propose } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import { type Notifications, refuseUnlistedPush } from '../../../engine/jobs/notification-routes.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { guardByToken } from './buyer-contact.ts'

interface EndpointContext {
  readonly cluster: Cluster
  readonly notifications: Notifications | undefined
  readonly webhookSecretOf?: (signer: string) => string
}

type Endpoint = NonNullable<BuyerView['endpoints']>[number]

export function endpointHandlers(context: EndpointContext) {
  return {
    listEndpoints: (call) =>
      withBuyer(call, ({ endpoints = [] }) => {
        const answer: EndpointsBody = { endpoints: endpoints.map((one) => endpointBody(one)) }
        return jsonAnswer(200, answer)
      }),
    setEndpoint: (call, body) => withBuyer(call, (buyer) => setEndpoint(context, call, buyer, body)),
    rotateEndpoint: (call, { formerForMs }) =>
      withBuyer(call, (buyer) => rotate(context, call, buyer, formerForMs)),
    removeEndpoint: (call) =>
      withBuyer(call, async ({ id }) => {
        const reply = await decide(context, { type: 'remove_endpoint', buyerId: id, endpointId: idOf(call) })
        await context.notifications?.eraseRemoved?.()
        return reply ?? { status: 204, headers: {}, body: '' }
      }),
  } satisfies Partial<Handlers>
}

const idOf = (call: Call): string => call.params['endpoint'] ?? ''

async function withBuyer(
  call: Call,
  answer: (buyer: BuyerView) => HttpAnswer | Promise<HttpAnswer>,
): Promise<HttpAnswer> {
  const id = call.params['id'] as SubjectId
  const buyer = isId(id) ? await call.cluster.read(reads.buyer, { buyerId: id }) : undefined
  return buyer === undefined
    ? problemAnswer('not_found', { detail: 'there is no such buyer: register it first' })
    : await answer(buyer)
}

async function guard(
  call: Call,
  buyerId: SubjectId,
): Promise<ReturnType<typeof guardByToken> & ReturnType<typeof nameBackend>> {
  const person = await call.cluster.read(reads.person, { buyerId })
  return { ...guardByToken(call.identity, person), ...nameBackend(call.identity) }
}

/** Proposes a command. Returns the error response if it is rejected, and otherwise `undefined`. */
async function decide({ cluster }: EndpointContext, command: Command): Promise<HttpAnswer | undefined> {
  const reply = await propose(cluster, cluster.groups[0] ?? 0, command)
  return reply.ok ? undefined : rejectionAnswer(reply)
}

async function setEndpoint(
  context: EndpointContext,
  call: Call,
  { endpoints = [], id: buyerId }: BuyerView,
  { kinds, paused: isPaused, url }: HttpBodyOf<'setEndpoint'>,
): Promise<HttpAnswer> {
  const known = endpoints.find(({ id }) => id === idOf(call))
  // A stored subscription can still be paused after its host was taken off the list.
  const unlisted = known?.url === url ? undefined : refuseUnlistedPush(context.notifications, url)
  if (unlisted !== undefined) return unlisted
  const endpoint = { id: idOf(call), url, kinds, isPaused, secret: known?.secret ?? 1 }
  const { id: endpointId, ...terms } = endpoint
  const linkIssuer = call.identity?.link?.issuer ?? known?.linkIssuer
  const way = known?.url === url ? known.way : call.identity?.way
  const origin = { ...(linkIssuer && { linkIssuer }), ...(way && { way }) }
  const refused = await decide(context, {
    type: 'set_endpoint',
    buyerId,
    endpointId,
    ...terms,
    formerForMs: 0,
    ...origin,
    ...(await guard(call, buyerId)),
  })
  if (refused !== undefined) return refused
  const body = endpointBody({ formerUntilMs: 0, ...known, ...endpoint })
  return jsonAnswer(200, known === undefined ? withSecret(context, buyerId, endpoint, body) : body)
}

async function rotate(
  context: EndpointContext,
  call: Call,
  { endpoints = [], id: buyerId }: BuyerView,
  formerForMs: number,
): Promise<HttpAnswer> {
  const known = endpoints.find(({ id }) => id === idOf(call))
  if (known === undefined) return problemAnswer('not_found', { detail: 'there is no such webhook' })
  const { formerUntilMs: _, backendId: _backendId, pushed: _pushed, id: endpointId, ...terms } = known
  const next = { ...terms, secret: known.secret + 1 }
  const refused = await decide(context, {
    type: 'set_endpoint',
    buyerId,
    endpointId,
    ...next,
    formerForMs,
    ...(await guard(call, buyerId)),
  })
  if (refused !== undefined) return refused
  const now = await call.cluster.read(reads.buyer, { buyerId })
  const endpoint = now?.endpoints?.find(({ id }) => id === endpointId) ?? { ...known, ...next }
  return jsonAnswer(200, withSecret(context, buyerId, endpoint, endpointBody(endpoint)))
}

export function endpointBody({ formerUntilMs, id, isPaused, kinds, url }: Endpoint): EndpointBody {
  return {
    id,
    url,
    kinds: kinds as NotificationKind[],
    paused: isPaused,
    ...(formerUntilMs === 0 ? {} : { formerSecretUntil: formerUntilMs }),
  }
}

function withSecret(
  { webhookSecretOf }: EndpointContext,
  buyerId: SubjectId,
  { id, secret }: Pick<Endpoint, 'id' | 'secret'>,
  body: EndpointBody,
): EndpointBody {
  return webhookSecretOf === undefined
    ? body
    : { ...body, secret: webhookSecretOf(signerOf(buyerId, id, secret)) }
}
