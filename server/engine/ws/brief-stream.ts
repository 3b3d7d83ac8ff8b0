/**
 * Thins out the lot events of a sale's stream for followers that asked for `brief`.
 *
 * When 3,000 lots close together, 5,000 phones must not each get 3,000 events. Source: docs/internals/spec.md ROOM5.
 */
import { TokenBucket } from '../../../lib/runtime/token-bucket.ts'
import type { StreamEvent } from '../../../state-cluster/engine.ts'

/** One event in this many passes anyway, so that cursors stay within a page of the end. */
const skippedRun = 200

export class BriefStream {
  readonly #rate = new TokenBucket({ perSecond: 1, burst: 10 }, 0)
  #skipped = 0

  /** An event that passes only for its cursor is not needed by a follower who gets a later one in the same write. */
  judge({ atMs, type }: StreamEvent): 'news' | 'cursor' | 'skipped' {
    if (type !== 'lot_changed' && type !== 'lot_edited') return 'news'

    const isNews = this.#rate.take(atMs) === 0
    if (!isNews && ++this.#skipped < skippedRun) return 'skipped'
    this.#skipped = 0
    return isNews ? 'news' : 'cursor'
  }
}
