/**
 * set_endpoint and remove_endpoint: manage a buyer's additional webhooks.
 *
 * Replies: done · terms_invalid · limit_exceeded · state_changed, checked in this order. Events: none.
 *
 * A secret's version number only increases by one at a time, and a retry changes nothing.
 * Source: docs/reference/spec.md ENDPOINT1 to ENDPOINT4.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { RemoveEndpoint, SetEndpoint } from './commands.ts'
import type { Endpoint } from './endpoint.ts'

const idShape = /^[A-Za-z0-9_-]{1,32}$/
const kindsMax = 32
const kindLengthMax = 64
const formerForMsMax = 30 * 24 * 60 * 60 * 1_000

export function setEndpoint(context: ApplyContext, command: SetEndpoint): Reply {
  const { atMs, state } = context
  const { endpointId: id, formerForMs, isPaused, kinds, secret, url } = command
  const buyer = state.buyers.getPresent(command.buyerId)
  const areKinds = kinds.length <= kindsMax && kinds.every((kind) => kind.length <= kindLengthMax)
  const isUrl = url.length > 0 && url.length <= state.limits.endpointLengthMax
  if (buyer === undefined || !idShape.test(id) || !areKinds || !isUrl || formerForMs > formerForMsMax)
    return refuse('terms_invalid')
  if (buyer.hasEndedToken(command.tokenIssuedAtMs)) return refuse('state_changed')
  const all = buyer.endpoints ?? []
  const known = all.find((one) => one.id === id)
  if (known === undefined && all.length >= state.limits.endpointsMax) return refuse('limit_exceeded')
  const isNext = known !== undefined && secret === known.secret + 1
  if (!isNext && secret !== (known?.secret ?? 1)) return refuse('state_changed')
  const formerUntilMs = isNext ? atMs + formerForMs : (known?.formerUntilMs ?? 0)
  const endpoint: Endpoint = { id, url, kinds, isPaused, secret, formerUntilMs }
  const others = all.filter((one) => one !== known)
  state.buyers.setEndpoints(
    buyer,
    [...others, endpoint].sort((x, y) => (x.id < y.id ? -1 : 1)),
  )
  return { ok: true, type: 'done' }
}

export function removeEndpoint(context: ApplyContext, command: RemoveEndpoint): Reply {
  const buyer = context.state.buyers.getPresent(command.buyerId)
  const { endpoints } = buyer ?? {}
  if (buyer !== undefined && endpoints?.some(({ id }) => id === command.endpointId) === true)
    context.state.buyers.setEndpoints(
      buyer,
      endpoints.filter(({ id }) => id !== command.endpointId),
    )
  return { ok: true, type: 'done' }
}
