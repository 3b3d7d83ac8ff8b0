/** Follows the buyers whose earlier tokens were ended by the first verification of their address, merges, and the ended sessions of clerks' links. */

import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/engine.ts'
import type { Tokens } from './auth.ts'
import type { Merge } from './merges.ts'

/** The records of the office that change what a token stands for. Both reads reject with `ClusterError`. */
export interface SessionRecords {
  /** A page of the merges of people's records, in order, after the first `skip`. */
  readMerges(skip: number): Promise<readonly Merge[]>
  /** The clerks whose links' sessions were ended after a time, in order of time. */
  readEndedLinks(afterMs: number): Promise<readonly (readonly [SubjectId, cutoffMs: number])[]>
}

export class EndedTokens {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #tokens: Tokens
  readonly #records: SessionRecords | undefined
  /** Everything before this time has been read. */
  #fromMs = 0
  #lastCutoffMs = 0

  constructor(cluster: Pick<Cluster, 'read'>, tokens: Tokens, records: SessionRecords | undefined) {
    this.#cluster = cluster
    this.#tokens = tokens
    this.#records = records
  }

  /** Applies what is new since the last call, and returns whether there was anything. Rejects with `ClusterError`. */
  async catchUp(): Promise<boolean> {
    const results = await Promise.allSettled([this.#followBuyers(), this.#followLinks()])
    // A failure is thrown only once both have ended, so that neither overlaps the next call.
    let hasChanged = false
    for (const result of results) {
      if (result.status === 'rejected') throw result.reason
      hasChanged ||= result.value
    }
    return hasChanged
  }

  async #followBuyers(): Promise<boolean> {
    const fromMs = this.#fromMs
    let asOfMs = Number.POSITIVE_INFINITY
    let hasChanged = false
    let mergeCount = 0
    const pages = iteratePages((after?: string) =>
      this.#cluster.read(reads.endedTokens, { fromMs, ...(after !== undefined && { after }) }),
    )
    for await (const page of pages) {
      const spared = new Map(page.spared)
      for (const [buyerId, tokensValidAfterMs] of page.ended) {
        const ended = { tokensValidAfterMs, spared: spared.get(buyerId) }
        hasChanged = this.#tokens.endBuyerTokens(buyerId, ended) || hasChanged
      }
      asOfMs = Math.min(asOfMs, page.asOfMs)
      mergeCount = page.mergeCount ?? 0
    }
    // This goes back if the cluster's clock was set back, and the next read then finds the times that were lowered.
    this.#fromMs = asOfMs
    return (await this.#followMerges(mergeCount, asOfMs < fromMs)) || hasChanged
  }

  /** Runs after the ended tokens are applied, so that a token which ended before a merge never reaches the merged person. */
  async #followMerges(count: number, hasTimeGoneBack: boolean): Promise<boolean> {
    const { merges } = this.#tokens
    const known = hasTimeGoneBack ? 0 : merges.size
    const found: Merge[] = []
    while (known + found.length < count) {
      const page = (await this.#records?.readMerges(known + found.length)) ?? []
      if (page.length === 0) break
      found.push(...page.slice(0, count - known - found.length))
    }
    if (hasTimeGoneBack) merges.clear()
    for (const merge of found) merges.add(merge)
    return found.length > 0
  }

  async #followLinks(): Promise<boolean> {
    const cutoffs = (await this.#records?.readEndedLinks(this.#lastCutoffMs)) ?? []
    for (const [subject, cutoffMs] of cutoffs) {
      this.#tokens.endLinkSessions(subject, cutoffMs)
      this.#lastCutoffMs = cutoffMs
    }
    return cutoffs.length > 0
  }
}
