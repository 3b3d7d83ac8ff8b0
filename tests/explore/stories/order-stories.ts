/** Saved stories for a server with the after-sale services. */
import type { BugStory } from './bug-stories.ts'
import { type SavedStory, writeStory } from './saved-stories.ts'

const commonRules = [
  'a correction alone refunds nothing',
  'a replacement for the same person keeps the order and its steps',
  "an order's page asks for what the payer owes",
  'only money makes an order paid',
  'an unpaid lot is not sent',
  'an order is delivered exactly if its invoice shows the lot as handed over',
]

/** While the warehouse is busy, Ann's charged lot gets cheaper and Cy's cheque bounces. Ann's records are merged after delivery. */
export const dayWithProviders: SavedStory = {
  title: 'a day with Stripe, a warehouse and a carrier',
  moves: writeStory([
    { name: 'delayPacking' },
    { name: 'openCardSetup' },
    { name: 'win' },
    { name: 'correctPrice', lot: '1', fixed: { price: 9_000 } },
    { name: 'win', guest: 'cy' },
    { name: 'issueInvoices' },
    { name: 'recordPayment', lot: '2', fixed: { amount: 13_200, method: 'cheque' } },
    { name: 'bounceCheque', lot: '2' },
    { name: 'resumePacking' },
    { name: 'mergePeople', guest: 'ann2', other: 'ann' },
    { name: 'payAtDesk', guest: 'cy' },
  ]),
  rules: [...commonRules, 'a provider charges once for a lot', 'the carrier gets a lot once'],
}

const markAndBounce = [
  { name: 'win' },
  { name: 'issueInvoices' },
  { name: 'markNextStep', lot: '1' },
  { name: 'bounceCheque', lot: '1' },
  { name: 'markNextStep', lot: '1' },
]

/** Ann's cheque bounces, so packing is refused until staff release the lot. It is collected by mistake, corrected and delivered for good. */
export const dayWithMarks: SavedStory = {
  title: 'a day with marks by staff',
  moves: writeStory([
    ...markAndBounce,
    { name: 'releasePurchase', lot: '1' },
    { name: 'markNextStep', lot: '1' },
    { name: 'collectLot', lot: '1' },
    { name: 'undoCollection', lot: '1' },
    { name: 'releasePurchase', lot: '1', fixed: { released: false } },
    { name: 'correctPrice', lot: '1', fixed: { price: 11_000 } },
    { name: 'payAtDesk' },
    { name: 'markParcel', lot: '1' },
    { name: 'undoSimulation', fixed: { of: undefined, dryRun: false } },
  ]),
  refused: ['markNextStep'],
  rules: [
    ...commonRules,
    'a payment that staff mark is in the books',
    'a cheque that was marked on an order can bounce',
  ],
}

/** Ann's parcel comes back, and goes out again under a new order. */
export const secondDelivery: SavedStory = {
  title: 'a lot that is sent again',
  moves: writeStory(
    ['win', 'markNextStep', 'markNextStep', 'sendAgain', 'markNextStep', 'markNextStep', 'markNextStep'].map(
      (name) => ({ name, lot: '1' }),
    ),
  ),
  rules: ['a purchase has one order', 'an unpaid lot is not sent'],
}

export const bouncedLotLeaves: BugStory = {
  law: 14,
  bug: 'booksHoldNothingBack',
  rule: 'an unpaid lot is not sent',
  moves: writeStory(markAndBounce),
}
