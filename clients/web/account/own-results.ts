/**
 * Follows the account's event stream to learn the results of the reader's bids.
 *
 * At most `pagesMax` pages of past events are read over HTTP. The session delivers the rest.
 * Source: docs/reference/protocol.md, "Streams".
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import { readAccountEvents } from '../auction/account-events.ts'
import { noteResult, type OwnResult } from '../auction/own-mark.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { applyPurchases, readOwnPurchases } from '../invoices/own-purchases.ts'

const pageSize = 1_000
const pagesMax = 50

export interface OwnResults {
  /** Ordered by the time of the last change, oldest first. */
  readonly results: ReadonlyMap<AuctionId, OwnResult>
  leave(): void
}

/** Adds the results after a cursor to `results`, and returns the next cursor. */
export async function readResults(
  app: App,
  results: Map<AuctionId, OwnResult>,
  cursor: string,
): Promise<string> {
  let after = cursor
  for (let page = 0; page < pagesMax; page += 1) {
    const { events, isEnd, next } = await (page === 0
      ? readAccountEvents(app, after)
      : app.http.stream('account', { after, limit: pageSize }))
    for (const { event } of events) noteResult(results, event)
    after = next
    if (isEnd) break
  }
  return after
}

/**
 * Calls `changed` once the past events are read, and after each later event. Calls `failed` with a message if
 * the stream cannot be read.
 */
export function ownResults(
  app: App,
  changed: () => void,
  failed: (sentence: string) => void = () => undefined,
): OwnResults {
  const { session } = app
  const results = new Map<AuctionId, OwnResult>()
  let hasLeft = false
  let stop: (() => void) | undefined

  async function read(): Promise<void> {
    const after = await readResults(app, results, '0')
    if (hasLeft) return
    applyPurchases(results, await readOwnPurchases(app))
    if (hasLeft) return
    changed()
    stop = session.follow(
      'account',
      (heard) => {
        if (heard.type !== 'event') return
        noteResult(results, heard.event)
        changed()
      },
      after,
    )
  }

  read().catch((error: unknown) => {
    const sentence = sentenceFor(error)
    if (!hasLeft) failed(sentence)
  })
  return {
    results,
    leave() {
      hasLeft = true
      stop?.()
    },
  }
}
