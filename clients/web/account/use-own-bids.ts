/** Gives a component the reader's bids: the running auctions with the reader's standing, and the results of the others. */

import { useSignal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { byRelevance } from '../auction/auction-card.ts'
import type { OwnResult } from '../auction/own-mark.ts'
import { sentenceFor, watchForStaleReads } from '../base/app.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ownResults } from './own-results.ts'

const runningMax = 1_000
/** The shortest time between two reads during a bidding war. */
const readGapMs = 250
const staleRetryMs = 3_000

export interface OwnBids {
  /** In order of closing. */
  readonly running: readonly AuctionView[]
  /** Newest first. */
  readonly results: readonly OwnResult[]
  /** No leader has confirmed the list, which is being read again. */
  readonly mayBeStale: boolean
}

export interface OwnBidsLoad {
  /** `undefined` while loading, and for a reader who is not a bidder. */
  readonly data: OwnBids | undefined
  readonly error: string | undefined
}

export function useOwnBids(): OwnBidsLoad {
  const app = useApp()
  const state = useSignal<{ readonly data?: OwnBids; readonly error?: string }>({})
  useLayoutEffect(() => {
    if (!app.identity?.roles.includes('bidder')) return
    let isDue = false
    let isReading = false
    let hasLeft = false
    const fail = (error: string): void => {
      state.value = { ...state.peek(), error }
    }
    /** All events that arrive during a request share one further request. */
    async function read(): Promise<void> {
      isDue = true
      if (isReading) return
      isReading = true
      try {
        while (isDue && !hasLeft) {
          isDue = false
          const wasStale = watchForStaleReads()
          const page = await app.http.ownBids({ limit: runningMax })
          const mayBeStale = wasStale()
          const auctions = page.auctions.filter(({ id }) => isShownHere(id))
          const ids = new Set(auctions.map(({ id }) => id))
          const results = [...own.results.values()].filter(({ auctionId }) => !ids.has(auctionId)).reverse()
          state.value = { data: { running: auctions.toSorted(byRelevance), results, mayBeStale } }
          isDue ||= mayBeStale
          await new Promise((resolve) => setTimeout(resolve, mayBeStale ? staleRetryMs : readGapMs))
        }
      } catch (error) {
        fail(sentenceFor(error))
      } finally {
        isReading = false
      }
    }
    const readSoon = (): void => void read()
    const own = ownResults(app, readSoon, fail)
    const stopRetrying = app.session.on('hello', () => state.peek().error !== undefined && readSoon())
    document.addEventListener('noticebid', readSoon)
    return () => {
      hasLeft = true
      own.leave()
      stopRetrying()
      document.removeEventListener('noticebid', readSoon)
    }
  }, [])
  return { data: state.value.data, error: state.value.error }
}
