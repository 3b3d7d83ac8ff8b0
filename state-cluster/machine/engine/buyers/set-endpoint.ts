/**
 * set_endpoint and remove_endpoint: manage a buyer's additional webhooks. note_push: records what a browser was told.
 *
 * Replies: done · terms_invalid · limit_exceeded · state_changed, checked in this order. Events: none.
 *
 * A secret's version number only increases by one at a time, and a retry changes nothing.
 * Source: docs/internals/spec.md ENDPOINT1 to ENDPOINT4.
 */

import { added, count, flag, id, list, text } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import { refuse } from '../../core/refuse.ts'
import { isLateAfterRevocation } from '../house/revoke-tokens.ts'
import { ownToken, throughBackend } from './commands.ts'
import { type Endpoint, pushedLotsMax, pushedWordCodec } from './endpoint.ts'
import { wayCodec } from './sign-ins.ts'

const idShape = /^[A-Za-z0-9_-]{1,32}$/
const kindsMax = 32
const kindLengthMax = 64
const formerForMsMax = 30 * 24 * 60 * 60 * 1_000

/** Creates or replaces an additional webhook. It carries the whole webhook, so it is idempotent. */
const setEndpointCommand = declareCommand('set_endpoint', 35, {
  buyerId: id<SubjectId>(),
  endpointId: text(),
  url: text(),
  kinds: list(text()),
  isPaused: flag,
  /** The secret's current version number, or the next number to rotate it. */
  secret: count,
  /** On a rotation, how long the previous secret keeps signing. */
  formerForMs: count,
  ...ownToken,
  linkIssuer: added(id<SubjectId>()),
  way: added(wayCodec),
  ...throughBackend,
}).as({
  mayRepeat: true,
  feature: ({ backend }) => backend && 'site_backends',
  run(context, command) {
    const { atMs, state } = context
    const { backend, endpointId: id, formerForMs, isPaused, kinds, linkIssuer, secret, url, way } = command
    const buyer = state.buyers.getPresent(command.buyerId)
    const areKinds = kinds.length <= kindsMax && kinds.every((kind) => kind.length <= kindLengthMax)
    const isUrl = url.length > 0 && url.length <= state.limits.endpointLengthMax
    if (buyer === undefined || !idShape.test(id) || !areKinds || !isUrl || formerForMs > formerForMsMax)
      return refuse('terms_invalid')
    if (buyer.hasEndedToken(command.tokenIssuedAtMs)) return refuse('state_changed')
    if (isLateAfterRevocation(state, buyer.id, command.tokenIssuedAtMs)) return refuse('state_changed')
    if (backend && isLateAfterRevocation(state, backend.id, backend.issuedAtMs))
      return refuse('state_changed')
    const all = buyer.endpoints ?? []
    const known = all.find((one) => one.id === id)
    if (known === undefined && all.length >= state.limits.endpointsMax) return refuse('limit_exceeded')
    const isNext = known !== undefined && secret === known.secret + 1
    if (!isNext && secret !== (known?.secret ?? 1)) return refuse('state_changed')
    const formerUntilMs = isNext ? atMs + formerForMs : (known?.formerUntilMs ?? 0)
    const backendId = backend?.id ?? (known?.url === url ? known.backendId : undefined)
    const endpoint: Endpoint = {
      id,
      url,
      kinds,
      isPaused,
      secret,
      formerUntilMs,
      ...(linkIssuer && { linkIssuer }),
      ...(way && { way }),
      ...(known?.url === url && known.pushed && { pushed: known.pushed }),
      ...(backendId && { backendId }),
    }
    const others = all.filter((one) => one !== known)
    state.buyers.setEndpoints(
      buyer,
      [...others, endpoint].sort((x, y) => (x.id < y.id ? -1 : 1)),
    )
    return { ok: true, type: 'done' }
  },
})

/** Removes an additional webhook. Idempotent. */
const removeEndpointCommand = declareCommand('remove_endpoint', 36, {
  buyerId: id<SubjectId>(),
  endpointId: text(),
}).as({
  mayRepeat: true,
  run(context, command) {
    const buyer = context.state.buyers.getPresent(command.buyerId)
    const { endpoints } = buyer ?? {}
    if (buyer !== undefined && endpoints?.some(({ id }) => id === command.endpointId) === true)
      context.state.buyers.setEndpoints(
        buyer,
        endpoints.filter(({ id }) => id !== command.endpointId),
      )
    return { ok: true, type: 'done' }
  },
})

/** Replaces what a push subscription was last told about one lot. Idempotent. */
const notePushCommand = declareCommand('note_push', 43, {
  buyerId: id<SubjectId>(),
  endpointId: text(),
  word: pushedWordCodec,
}).as({
  mayRepeat: true,
  run({ state: { buyers } }, { buyerId, endpointId, word }) {
    const buyer = buyers.getPresent(buyerId)
    if (buyer?.endpoints === undefined) return { ok: true, type: 'done' }

    const endpoints = buyer.endpoints.map((endpoint) => {
      if (endpoint.id !== endpointId) return endpoint
      const others = (endpoint.pushed ?? []).filter(({ auctionId }) => auctionId !== word.auctionId)
      return { ...endpoint, pushed: [...others, word].slice(-pushedLotsMax) }
    })
    buyers.setEndpoints(buyer, endpoints)
    return { ok: true, type: 'done' }
  },
})

export const setEndpointCommands = [setEndpointCommand, removeEndpointCommand, notePushCommand] as const
