/**
 * Counts the messages about each independent seller's sales on one channel, and says when a seller has had their share.
 *
 * The counts cover the last 24 hours of this process. Source: docs/internals/spec.md SHARE3.
 */
import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { MailDraft } from '../../lib/mail/layout.ts'
import { limitEntries } from '../../lib/runtime/cache-limits.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { MailNotice } from '../../protocol/office/mail.ts'
import { isCorrection, messageRules, type SellerLimit } from '../../protocol/office/mail-kinds.ts'
import type { MailSource } from './mail/source.ts'
import type { PostResult } from './webhook.ts'

const dayMs = 86_400_000
/** One seller's part of the channel's daily limit. */
const sharePerSeller = 0.25
/** Messages of one kind, about one sale, lot or invoice, to one person. */
const repeatsMax = 3
/** Messages of all kinds to one person. A buyer of many single items gets an invoice for each. */
const messagesPerPersonMax = 30
const countsKept = 200_000
/** How often a correction that waits looks at the share again. */
const recheckMs = 60_000
/**
 * Corrections of all sellers that wait at a time. Each keeps its place in a publisher, which stops every notification of the
 * site once 10,000 wait, by default.
 */
const waitingMax = 2_500
/** Extra room for those that take a waiting one's place, because that one leaves only when it next comes back. */
const replacingMax = 2_000
/** A correction that has not come back for this long was settled for another reason. */
const settledAfterMs = 10 * recheckMs

interface Limit {
  readonly key: string
  readonly most: number
  readonly reason: string
}

const nameRepeats = ({ about, kind, recipient, seller }: MailNotice): string =>
  `${seller?.id} ${recipient} ${kind} ${about}`

/** Leaves out the labels, which a seller can reword at will. */
function digestAmounts(draft: MailDraft | undefined): string {
  const rows = draft?.blocks.flatMap((block) =>
    typeof block === 'object' && 'amounts' in block ? block.amounts : [],
  )
  return hash('sha256', JSON.stringify(rows?.map(({ amount }) => amount) ?? []), 'base64')
}

function listLimits(notice: MailNotice, dailyLimit: number | undefined): Limit[] {
  const { isByOperator, kind, recipient, seller } = notice
  if (seller === undefined || isByOperator) return []

  const reason = `The seller ${seller.id} has written to this person too often today.`
  const limits: Record<SellerLimit, Limit | undefined> = {
    day:
      dailyLimit === undefined
        ? undefined
        : {
            key: seller.id,
            most: Math.ceil(dailyLimit * sharePerSeller),
            reason: `The seller ${seller.id} has used their share of the daily limit.`,
          },
    person: { key: `${seller.id} ${recipient}`, most: messagesPerPersonMax, reason },
    repeats: { key: nameRepeats(notice), most: repeatsMax, reason },
  }
  return messageRules[kind].sellerLimits.flatMap((name) => limits[name] ?? [])
}

/** A message that is about to leave. `dailyLimit` is the channel's, if it has one. */
interface Outgoing {
  readonly notice: MailNotice
  readonly channel: 'mail' | 'text'
  readonly dailyLimit: number | undefined
  readonly draft?: MailDraft | undefined
}

export class SellerShares {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** When each counted message was sent, the oldest first. */
  readonly #sent = new LRUCache<string, readonly number[]>(limitEntries(countsKept))
  /** The amounts that the last message of each series of repeats stated. Other amounts begin a new series. */
  readonly #lastAmounts = new LRUCache<string, string>(limitEntries(countsKept))
  /** The latest correction of each series of repeats. */
  readonly #latest = new LRUCache<string, string>(limitEntries(countsKept))
  /** The corrections that have had to wait. */
  readonly #held = new LRUCache<string, true>(limitEntries(countsKept))
  /** When each correction that still waits was last put back, the earliest first. */
  readonly #waiting = new Map<string, number>()

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /**
   * Returns the result of a message that must not leave now. At a limit, a correction waits until a later one takes its place.
   * Any other message is dropped, and so is a correction for which there is no room to wait. Its reader's record says so.
   * Rejects if that record cannot be reached.
   */
  async enforce(
    source: Pick<MailSource, 'noteFate'>,
    { channel, dailyLimit, draft, notice }: Outgoing,
  ): Promise<PostResult | undefined> {
    if (notice.seller === undefined) return undefined
    const detail = this.explainRefusal(notice, dailyLimit, draft)
    const held = isCorrection(notice.kind) ? this.#holdCorrection(notice, detail) : undefined
    if (held !== undefined || detail === undefined) return held

    await source.noteFate(notice, 'seller_limit', channel)
    return { ok: false, failure: 'obsolete', detail }
  }

  #holdCorrection(notice: MailNotice, detail: string | undefined): PostResult | undefined {
    const series = nameRepeats(notice)
    const name = `${series} ${notice.atMs} ${notice.seq}`
    const wasWaiting = this.#waiting.delete(name)
    const room = waitingMax + (this.#waiting.has(this.#latest.get(series) ?? name) ? replacingMax : 0)
    if (!this.#held.has(name)) this.#latest.set(series, name)
    if ((this.#latest.get(series) ?? name) !== name)
      return { ok: false, failure: 'obsolete', detail: 'A later correction has taken its place.' }
    if (detail === undefined || (!wasWaiting && this.#countWaiting() >= room)) return undefined

    this.#held.set(name, true)
    this.#waiting.set(name, this.#clock.monotonicMs())
    return { ok: false, failure: 'held', detail, retryAfterMs: recheckMs }
  }

  #countWaiting(): number {
    const sinceMs = this.#clock.monotonicMs() - settledAfterMs
    for (const [name, atMs] of this.#waiting) {
      if (atMs > sinceMs) break
      this.#waiting.delete(name)
    }
    return this.#waiting.size
  }

  /** Says why this message must not be sent, if a limit is reached. `dailyLimit` is the channel's, if it has one. */
  explainRefusal(notice: MailNotice, dailyLimit: number | undefined, draft?: MailDraft): string | undefined {
    const endedKey = this.#hasNewAmounts(notice, draft) ? nameRepeats(notice) : undefined
    return listLimits(notice, dailyLimit).find(
      ({ key, most }) => key !== endedKey && this.#listRecent(key).length >= most,
    )?.reason
  }

  /** Call once the provider has accepted the message. */
  noteSent(notice: MailNotice, dailyLimit: number | undefined, draft?: MailDraft): void {
    if (this.#hasNewAmounts(notice, draft)) {
      this.#sent.delete(nameRepeats(notice))
      this.#lastAmounts.set(nameRepeats(notice), digestAmounts(draft))
    }
    for (const { key } of listLimits(notice, dailyLimit))
      this.#sent.set(key, [...this.#listRecent(key), this.#clock.monotonicMs()])
  }

  #hasNewAmounts(notice: MailNotice, draft: MailDraft | undefined): boolean {
    return notice.seller !== undefined && this.#lastAmounts.get(nameRepeats(notice)) !== digestAmounts(draft)
  }

  #listRecent(key: string): readonly number[] {
    const sinceMs = this.#clock.monotonicMs() - dayMs
    return this.#sent.get(key)?.filter((atMs) => atMs > sinceMs) ?? []
  }
}
