/**
 * Compares the view that a client builds from events with the state machine's view, over random command
 * sequences.
 */
import { describe, expect, it } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { publicEventFrame, wireView } from '../../../server/engine/frames/frames.ts'
import { apply, auctionView, emptyState, isPublic } from '../../../state-cluster/machine/index.ts'
import { Stream } from '../../../state-cluster/machine/testing/streams.ts'
import { applyEvent } from './auction-state.ts'

function snapshotOf(state: ReturnType<typeof emptyState>, id: AuctionId): AuctionView {
  const view = auctionView(state, id)
  if (view === undefined) throw new Error(`there is no auction ${id}`)
  return wireView(view)
}

/** A descending price drops without events (DUTCH6 tests that). */
function clockOf({ askingBid, schedule, status }: AuctionView): Partial<AuctionView> {
  return schedule !== undefined && status === 'open' ? { askingBid } : {}
}

describe('CLIENT16 applyEvent', () => {
  it('CLIENT16 arrives at the view that a new snapshot shows, after every entry', () => {
    let compared = 0
    for (let seed = 1; seed <= 25; seed += 1) {
      const state = emptyState()
      const stream = new Stream(seed)
      const kept = new Map<AuctionId, AuctionView>()
      for (let turn = 0; turn < 250; turn += 1) {
        const touched = new Set<AuctionId>()
        for (const event of apply(state, stream.next()).events.filter(isPublic)) {
          const { auctionId } = event
          touched.add(auctionId)
          const known = kept.get(auctionId)
          if (known !== undefined) kept.set(auctionId, applyEvent(known, publicEventFrame(event)))
        }
        for (const id of touched) {
          const snapshot = snapshotOf(state, id)
          const known = kept.get(id)
          if (known === undefined) kept.set(id, snapshot)
          else {
            // The auction's owner may change after the event, within the same log entry.
            kept.set(id, { ...known, owner: snapshot.owner, epoch: snapshot.epoch, ...clockOf(snapshot) })
            expect(kept.get(id), `seed ${seed}, turn ${turn}`).toEqual(snapshot)
            compared += 1
          }
        }
      }
      for (const [id, known] of kept) {
        const snapshot = snapshotOf(state, id)
        // A change of owner emits no auction event, because it does not affect bidders.
        const { owner, epoch } = snapshot
        expect({ ...known, owner, epoch, ...clockOf(snapshot) }, `seed ${seed}, at the end`).toEqual(snapshot)
      }
    }
    expect(compared).toBeGreaterThan(1000)
  })
})
