/**
 * The reads of the ledger: heads, proofs and tiles.
 *
 * A request outside the ledger's range returns `undefined`. Each read hashes a limited number of tiles.
 * Source: docs/internals/spec.md LEDGER7, LINK1.
 */

import {
  bytes,
  type Codec,
  count,
  id,
  integer,
  list,
  message,
  optional,
  record,
  text,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { placedEvent } from '../../core/events.ts'
import { keys, listStandingKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { outcomeOf, placedAt } from './outcome.ts'
import { ledgerHead, provenLeaf } from './view.ts'

/** Proofs in one read. Each may cost a replica half a millisecond, during which bids wait. */
export const proofsPerReadMax = 16

/** Heads are signed outside the log, so no entry reports a new one. */
const headValidMs = 2_000

const groupId = count as Codec<GroupId>
const ofGroup = (args: { readonly groupId: GroupId }) => ({ groupId: args.groupId })

/** `base`: the position before the first leaf. `size`: leaves so far, signed or not. */
const ledger = readOfGroup({
  code: 176,
  args: record('ledger', { groupId }),
  answer: optional(message('ledger', { base: count, size: count, head: ledgerHead })),
  scope: ofGroup,
  dependsOn: () => [keys.moment],
  validForMs: () => headValidMs,
  run: ({ ledger: own, state }) => own && { base: state.ledger.base, size: own.size, head: own.head },
})

/** The leaves of events that were read from the history, with their proofs in the tree of `size` leaves. */
const inclusionProofs = readOfGroup({
  code: 177,
  args: record('inclusion proofs', { groupId, size: count, events: list(placedEvent, proofsPerReadMax) }),
  answer: optional(list(provenLeaf)),
  scope: ofGroup,
  dependsOn: () => [],
  validForMs: (_, found) => (found ? undefined : headValidMs),
  run({ ledger: own, state }, { events, size }) {
    const { base } = state.ledger
    const isWithin = events.every(({ position }) => position > base && position <= base + size)
    return own !== undefined && size <= own.size && isWithin
      ? events.map((one) => own.prove(one, size))
      : undefined
  },
})

const consistencyProof = readOfGroup({
  code: 178,
  args: record('consistency proof', { groupId, from: count, to: count }),
  answer: optional(list(text())),
  scope: ofGroup,
  dependsOn: () => [],
  validForMs: (_, found) => (found ? undefined : headValidMs),
  run: ({ ledger: own }, { from, to }) =>
    own !== undefined && from > 0 && from <= to && to <= own.size ? own.consistency(from, to) : undefined,
})

const tile = readOfGroup({
  code: 179,
  args: record('tile', { groupId, level: count, index: count, width: integer(1, 256) }),
  answer: optional(bytes(256 * 32)),
  scope: ofGroup,
  dependsOn: () => [],
  validForMs: (_, found) => (found ? undefined : headValidMs),
  run: ({ ledger: own }, { index, level, width }) => own?.tile(level, index, width),
})

/** A public event of an auction, with its position. */
const eventAt = readOfGroup({
  code: 180,
  args: record('event at', { auctionId: id<AuctionId>(), seq: count }),
  answer: optional(placedEvent),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId }) => [keys.lot(auctionId)],
  run(source, { auctionId, seq }) {
    const auction = source.state.auctions.get(auctionId)
    return auction === undefined || seq < 1 || seq > auction.seq ? undefined : placedAt(source, auction, seq)
  },
})

/** See `outcomeOf`. */
const outcome = readOfGroup({
  code: 181,
  args: record('outcome', { auctionId: id<AuctionId>(), bidderId: id<SubjectId>() }),
  answer: optional(
    message('outcome', { own: placedEvent, rule: optional(text()), decidedBy: optional(placedEvent) }),
  ),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId, bidderId }) => listStandingKeys(auctionId, bidderId),
  run(source, { auctionId, bidderId }) {
    const auction = source.state.auctions.get(auctionId)
    return auction && outcomeOf(source, auction, bidderId)
  },
})

export const ledgerReads = { ledger, inclusionProofs, consistencyProof, tile, eventAt, outcome }
