/** Saved stories in which a paid lot must stay. They need Stripe, a warehouse and a carrier. */
import type { BugStory } from './bug-stories.ts'
import { type SavedStory, writeStory } from './saved-stories.ts'

const chargeDuringPacking = [
  { name: 'delayPacking' },
  { name: 'openCardSetup' },
  { name: 'win' },
  { name: 'issueInvoices' },
]

/** Each reason begins before the one before it ends, so Ann's lot leaves only with the last move. */
export const dayWithHolds: SavedStory = {
  title: 'a day with a dispute, freight, a hold by staff and a new address',
  moves: writeStory([
    ...chargeDuringPacking,
    { name: 'releasePurchase', lot: '1', fixed: { released: true } },
    { name: 'openDispute' },
    { name: 'resumePacking' },
    { name: 'holdPurchase', lot: '1', fixed: { held: true, reason: 'Chipped' } },
    { name: 'winDispute' },
    { name: 'releasePurchase', lot: '1', fixed: { released: false } },
    { name: 'addInvoiceLine', fixed: { kind: 'shipping', amount: 700 } },
    { name: 'holdPurchase', lot: '1', fixed: { held: false } },
    { name: 'moveHouse', lot: '1' },
    { name: 'payAtDesk' },
    { name: 'markNextStep', lot: '1' },
  ]),
  rules: [
    'a lot whose payment is disputed stays',
    'a lot whose shipping is unpaid stays',
    'a lot that staff hold stays',
    'a lot whose address has changed stays',
    'a hold ends only by a release, a lift or the end of its cause',
    'a held order says so',
    'an order names only a hold that it has',
  ],
}

export const disputedLotLeaves: BugStory = {
  law: 14,
  bug: 'disputeHoldsNothing',
  rule: 'a lot whose payment is disputed stays',
  moves: writeStory([...chargeDuringPacking, { name: 'openDispute' }, { name: 'resumePacking' }]),
}
