import { expect, test } from 'vitest'
import type { BidEntry } from '../../../protocol/http/http-answers.ts'
import type { AuctionId, RequestId } from '../../../protocol/ids.ts'
import { type BidRecord, compareWithHistory } from './bid-records.ts'

const accepted = (id: string, seq: number): BidRecord => ({
  outcome: 'accepted',
  requestId: id as RequestId,
  amount: 100,
  seq,
})
const entry = (requestId: string, seq: number, amount = 100) =>
  ({ seq, you: { requestId, amount } }) as BidEntry

test('the audit finds bids that are missing, moved, changed, doubled or counted after a refusal', async () => {
  const records: BidRecord[] = [
    accepted('kept', 1),
    accepted('missing', 2),
    accepted('moved', 3),
    accepted('changed', 4),
    accepted('doubled', 5),
    { outcome: 'refused', requestId: 'refused' as RequestId },
    { outcome: 'unanswered', requestId: 'unanswered' as RequestId },
  ]
  const first = { bids: [entry('kept', 1), entry('moved', 2), entry('changed', 4, 99)], next: 4 }
  const last = {
    bids: [entry('doubled', 5), entry('doubled', 6), entry('refused', 7), entry('unanswered', 8)],
  }
  const audit = await compareWithHistory(records, 'a' as AuctionId, {
    bids: async (_, query) => (query?.after === 4 ? last : first),
  })
  expect(audit).toEqual({ acknowledged: 5, lost: 3, wrong: 2, unanswered: 1 })
})
