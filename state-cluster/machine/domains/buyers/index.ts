/**
 * The domain of buyers: who is registered, with which interests, and where notifications go.
 *
 * Invariant: buyers live in the first group of a cluster.
 * Source: docs/reference/spec.md BUYER1 to BUYER7.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Domain } from '../../domain.ts'
import { Buyers, buyerKind, buyerOf } from './buyers.ts'
import * as commands from './commands.ts'
import { noteBidder } from './note-bidder.ts'
import { registerBuyer, registerBuyerRequest } from './register-buyer.ts'
import { removeBuyer } from './remove-buyer.ts'
import { removeEndpoint, setEndpoint } from './set-endpoint.ts'
import { Tags } from './tags.ts'
import { violationsOfBuyers } from './violations.ts'

declare module '../../domain.ts' {
  interface StreamKinds {
    /** What is private to one subject. */
    readonly account: true
  }
  interface StateParts {
    readonly buyers: Buyers
    readonly tags: Tags
  }
}

const ofEndpoints = { mayRepeat: true as const, feature: () => 'webhook_endpoints' as const }

export const buyers: Domain = {
  name: 'buyers',
  firstCode: 32,
  commands: [
    { ...commands.registerBuyer, run: registerBuyer, request: registerBuyerRequest },
    { ...commands.removeBuyer, run: removeBuyer, mayRepeat: true },
    { ...commands.noteBidder, run: noteBidder, mayRepeat: true },
    { ...commands.setEndpoint, ...ofEndpoints, run: setEndpoint },
    { ...commands.removeEndpoint, ...ofEndpoints, run: removeEndpoint },
  ],
  replies: [commands.buyerRegistered],
  streams: { account: { code: 32, key: 'bidderId', audience: 'subject' } },
  outboxKinds: { MATCHING_AUCTIONS: { code: 32, isReplaceable: true, isDroppable: false } },
  parts({ changes }) {
    const tags = new Tags()
    return { tags, buyers: new Buyers(changes, tags) }
  },
  rowKinds: [buyerKind],
  rows: ({ buyers }) => buyers.sorted(),
  loader: ({ buyers }) => ({
    load({ key, value }) {
      buyers.load(buyerOf(key as SubjectId, value))
      return true
    },
    finish: () => [],
  }),
  shiftClock({ atMs, state }, fromMs) {
    state.buyers.shift(fromMs, atMs, state.limits.requestWindowMs)
  },
  violations: violationsOfBuyers,
}
