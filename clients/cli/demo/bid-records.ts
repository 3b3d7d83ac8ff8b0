/** Compares what one bidder was told in one auction with the auction's history. */
import { groupBy } from 'es-toolkit'
import type { BidEntry } from '../../../protocol/http/http-answers.ts'
import type { AuctionId, RequestId } from '../../../protocol/ids.ts'
import { type HouseHttp, ProblemError } from '../../core/index.ts'

export type BidRecord =
  | {
      readonly outcome: 'accepted'
      readonly requestId: RequestId
      readonly amount: number
      readonly seq: number
    }
  | { readonly outcome: 'refused' | 'unanswered'; readonly requestId: RequestId }

export interface Audit {
  acknowledged: number
  /** Acknowledged, but not in the history with that amount and at that place. */
  lost: number
  /** In the history twice, or although it was refused. */
  wrong: number
  /** The bidder never learnt the outcome, so either is right. */
  unanswered: number
}

/** `http` has the bidder's token, because the history shows a bid's request id only to its bidder. */
export async function compareWithHistory(
  records: readonly BidRecord[],
  auctionId: AuctionId,
  http: Pick<HouseHttp, 'bids'>,
): Promise<Audit> {
  const history = records.length === 0 ? [] : await readHistory(auctionId, http)
  const byRequest = groupBy(history, ({ you }) => you?.requestId ?? '')
  const audit = { acknowledged: 0, lost: 0, wrong: 0, unanswered: 0 }
  for (const record of records) {
    const entries = byRequest[record.requestId] ?? []
    if (entries.length > (record.outcome === 'refused' ? 0 : 1)) audit.wrong++
    if (record.outcome === 'unanswered') audit.unanswered++
    if (record.outcome !== 'accepted') continue
    audit.acknowledged++
    if (!entries.some(({ seq, you }) => seq === record.seq && you?.amount === record.amount)) audit.lost++
  }
  return audit
}

/** An auction that has vanished has no history, so all its bids count as lost. */
async function readHistory(auctionId: AuctionId, http: Pick<HouseHttp, 'bids'>): Promise<BidEntry[]> {
  const history: BidEntry[] = []
  try {
    for (let after: number | undefined = 0; after !== undefined;) {
      const page = await http.bids(auctionId, { after, limit: 500 })
      history.push(...page.bids)
      after = page.next
    }
  } catch (error) {
    if (!(error instanceof ProblemError && error.problem.code === 'auction_not_found')) throw error
  }
  return history
}
