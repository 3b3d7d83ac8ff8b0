/** The reader's standing in every lot, for the cards of a catalogue. */
import { computed, type ReadonlySignal, signal } from '@preact/signals'
import type { AuctionId } from '../../../protocol/ids.ts'
import { markOf, noteResult, type OwnMark, type OwnMarks, type OwnResult } from '../auction/own-mark.ts'
import { shareRunningBids } from '../auction/running-bids.ts'
import type { App } from '../base/app.ts'
import { onOwnChange, Rereading } from '../base/rereading.ts'
import { type Share, share } from '../base/shared.ts'
import { applyPurchases, readOwnPurchases } from '../invoices/own-purchases.ts'
import { readResults } from './own-results.ts'

interface FollowedMarks {
  readonly marks: ReadonlySignal<OwnMarks>
  leave(): void
}

function followMarks(app: App): FollowedMarks {
  const { identity, session } = app
  const running = shareRunningBids(app)
  const history = new Map<AuctionId, OwnResult>()
  const purchases = signal<Awaited<ReturnType<typeof readOwnPurchases>>>([])
  const revision = signal(0)
  /** Whether private events may have been missed. */
  let hasGap = true
  let cursor = '0'

  async function readMissedResults(): Promise<void> {
    const before = revision.peek()
    cursor = await readResults(app, history, cursor)
    hasGap = revision.peek() !== before
    if (hasGap) reading.request()
  }
  const reading = new Rereading(async () => {
    const [bought] = await Promise.all([readOwnPurchases(app), hasGap && readMissedResults()])
    purchases.value = bought
  })

  const ends = [() => running.release(), reading.stop]
  if (identity?.roles.includes('bidder')) {
    if (session.state.name === 'open') reading.request()
    ends.push(
      onOwnChange(session, 'holdings', identity.id, reading.request),
      session.on('hello', () => {
        hasGap = true
      }),
      session.on('private', (event) => {
        noteResult(history, event)
        revision.value += 1
      }),
    )
  }
  // A result counts only once it is final. The running auctions have newer information on who is outbid.
  const marks = computed(() => {
    void revision.value
    const results = new Map(history)
    applyPurchases(results, purchases.value)
    const all = new Map<AuctionId, OwnMark>([...results].filter(([, { status }]) => status !== 'outbid'))
    for (const [id, auction] of running.value.auctions.value) all.set(id, markOf(auction))
    return all
  })
  return {
    marks,
    leave() {
      for (const end of ends) end()
    },
  }
}

export const shareMarks = (app: App): Share<FollowedMarks> =>
  share(app.session, 'marks', () => followMarks(app))
