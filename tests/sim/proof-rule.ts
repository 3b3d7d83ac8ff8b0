/**
 * Checks the Merkle ledger of each replica, and replays every auction from its records.
 *
 * Invariant: the expected root is computed from the committed events as a reader would decode them, by the recursion of the
 * RFC, without tiles. Source: RFC 6962 §2.1; docs/internals/spec.md LEDGER1, LEDGER10.
 */

import { sha256 } from '../../lib/runtime/signatures.ts'
import { leafHash, nodeHash } from '../../protocol/ledger/merkle.ts'
import { areEqual } from '../../protocol/ledger/primitives.ts'
import { leafOf, saltsFrom } from '../../state-cluster/ledger/leaves.ts'
import {
  decodeEvent,
  encodeEvent,
  isPublic,
  type PlacedEvent,
  replayAuction,
  type StreamEvent,
  streamKindOf,
} from '../../state-cluster/machine/index.ts'
import type { AppliedState } from '../../state-cluster/replica/applied-state.ts'
import type { Checks } from './checks.ts'

/** Events that this check covers instead of the auditor. */
export const isOfProof = (event: StreamEvent): boolean =>
  ['dossier', 'trail', 'conditions'].includes(streamKindOf(event))

function rootOf(hashes: readonly Uint8Array[]): Uint8Array {
  if (hashes.length < 2) return hashes[0] ?? sha256('')
  const split = 2 ** (31 - Math.clz32(hashes.length - 1))
  return nodeHash(sha256, rootOf(hashes.slice(0, split)), rootOf(hashes.slice(split)))
}

export class ProofRule {
  readonly #checks: Checks
  readonly #journal: readonly PlacedEvent[]
  #leaves: readonly Uint8Array[] | undefined
  readonly #roots = new Map<number, Uint8Array>()

  /** `journal`: all events that one group has committed, in order. */
  constructor(checks: Checks, journal: readonly PlacedEvent[]) {
    this.#checks = checks
    this.#journal = journal
  }

  auditReplica(host: string, { ledger, state }: AppliedState): void {
    if (ledger === undefined) return
    const { base, seed } = state.ledger
    const saltsAt = saltsFrom(seed, 1, this.#journal.length)
    this.#leaves ??= this.#journal
      .slice(base)
      .map(({ event, position }) =>
        leafHash(sha256, leafOf(decodeEvent(encodeEvent(event)), position, saltsAt(position)).leaf),
      )
    const size = state.group.eventsMade - base
    const leaves = this.#leaves.slice(0, size)
    const root = this.#roots.getOrInsertComputed(size, () => rootOf(leaves))
    const isRight =
      ledger.size === size &&
      areEqual(ledger.rootAt(size), root) &&
      ledger.current().levels[0]?.read(0, size).equals(Buffer.concat(leaves))
    this.#checks.hold(
      isRight === true,
      'the ledger proves the journal',
      () => `${host} has another tree of ${size} events`,
    )
  }

  replayAuctions(): void {
    const byAuction = new Map<unknown, StreamEvent[]>()
    const allTerms = this.#journal.flatMap(({ event }) =>
      event.type === 'terms_recorded' && !event.version ? [event] : [],
    )
    for (const { auctionId } of allTerms) byAuction.set(auctionId, [])
    for (const { event } of this.#journal)
      byAuction
        .get(event.type === 'act_done' ? event.object : 'auctionId' in event && event.auctionId)
        ?.push(event)
    // An edit records terms before the ledger opens, but sealed bids are recorded only in an open ledger.
    const opensAt = this.#journal.findIndex(({ event }) => ['act_filed', 'act_indexed'].includes(event.type))
    const openedEarlier = new Set(
      this.#journal
        .slice(0, opensAt < 0 ? undefined : opensAt)
        .flatMap(({ event }) => (event.type === 'bids_opened' ? [event.auctionId] : [])),
    )
    for (const terms of allTerms) {
      const events = byAuction.get(terms.auctionId) ?? []
      if (openedEarlier.has(terms.auctionId) || mayHideWithdrawals(events)) continue
      const result = replayAuction(terms, events)
      this.#checks.hold(
        result.ok,
        'an auction replays',
        () => `${terms.auctionId}: ${JSON.stringify(result)}`,
      )
    }
  }
}

/** A maximum that was withdrawn after a correction is recorded only when the auction ends (PROOF4). */
function mayHideWithdrawals(events: readonly StreamEvent[]): boolean {
  const lastType = events.findLast(isPublic)?.type ?? ''
  const isOver = ['auction_sold', 'auction_passed', 'auction_cancelled'].includes(lastType)
  return !isOver && events.some((event) => event.type === 'auction_edited' && event.correction !== undefined)
}
