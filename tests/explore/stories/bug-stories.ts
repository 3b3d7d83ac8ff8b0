/** For each law, a short story in which it must catch a bug of `injected-bugs.mjs`. */
import type { Move } from './moves.ts'
import { compare, maximumBelowReserve, open, writeStory } from './saved-stories.ts'

export interface BugStory {
  readonly law: number
  readonly bug: string
  /** The rule that catches it. */
  readonly rule: string
  readonly moves: readonly Move[]
  /** The moves that succeed only with the bug. */
  readonly refused?: readonly string[]
}

const invoiced = [{ name: 'win' }, { name: 'issueInvoices' }]
const corrected = [{ name: 'correctPurchase', fixed: { price: 15_000 } }, { name: 'issueInvoices' }]

export const bugStories: readonly BugStory[] = [
  {
    law: 1,
    bug: 'receiptHasWrongAmount',
    rule: 'a payment gets one receipt',
    moves: writeStory([...invoiced, { name: 'payCashier' }]),
  },
  {
    law: 2,
    bug: 'movedMoneyLosesMethod',
    rule: 'moved money shows how it was paid',
    moves: writeStory([{ name: 'win' }, { name: 'payAtDesk' }, ...corrected]),
  },
  {
    law: 3,
    bug: 'dueDateIsForgotten',
    rule: 'an invoice keeps its due date',
    moves: writeStory([...invoiced, { name: 'configureHouse', fixed: { paymentDays: 10 } }, ...corrected]),
  },
  {
    law: 4,
    bug: 'previewNamesWrongPurchase',
    rule: 'the preview of blockBidder lists all that the person has',
    moves: writeStory([{ name: 'win' }, { name: 'blockBidder', fixed: { blocked: true } }]),
  },
  {
    law: 5,
    bug: 'creditedCountsAsPaid',
    rule: 'a paid invoice holds money',
    // Without the bug, the rule needs the second purchase to have a paid invoice to check.
    moves: writeStory([...invoiced, { name: 'voidPurchase' }, { name: 'win' }, { name: 'payAtDesk' }]),
  },
  {
    law: 6,
    bug: 'winIsReworded',
    rule: 'a rule recognises each e-mail',
    moves: writeStory([{ name: 'win', sale: 'single' }]),
  },
  {
    law: 6,
    bug: 'regainedLeadIsNotMailed',
    rule: 'somebody who was told that they are outbid does not lead',
    // Neither Ann's bid on another lot nor Cy's further bid on this one excuses the message.
    moves: writeStory([
      { name: 'placeBid', lot: '1', fixed: { amount: 10_000 } },
      { name: 'placeBid', lot: '1', guest: 'cy', fixed: { amount: 20_000 } },
      { name: 'placeBid', lot: '3', fixed: { amount: 10_000 } },
      { name: 'placeBid', lot: '1', guest: 'cy', fixed: { amount: 30_000 } },
      { name: 'removeBids', lot: '1', guest: 'cy' },
    ]),
  },
  {
    law: 6,
    bug: 'topBidIsTheMaximum',
    rule: 'the list of lots below their reserves reveals no maximum',
    moves: maximumBelowReserve,
  },
  {
    law: 7,
    bug: 'practiceCallsWebhooks',
    rule: 'practice sends no webhook',
    moves: writeStory([
      { name: 'rehearse' },
      { name: 'enterSale', sale: 'practice2' },
      { name: 'win', sale: 'practice2' },
    ]),
  },
  {
    law: 8,
    bug: 'linkIsNotMailed',
    rule: 'people are told of linkPeople',
    moves: writeStory([{ name: 'win' }, { name: 'linkPeople', guest: 'cy', other: 'ann' }]),
  },
  {
    law: 9,
    bug: 'signOutDoesNothing',
    rule: 'signOutStaff ends each device that the person held',
    moves: writeStory([{ name: 'signOutStaff' }]),
  },
  {
    law: 10,
    bug: 'setOffStopsHalfway',
    rule: 'the clearing account returns to zero',
    moves: writeStory([
      ...invoiced,
      { name: 'recordPayment', fixed: { amount: 20_000, keepCredit: true } },
      { name: 'win', sale: 'single' },
      { name: 'setOff' },
    ]),
  },
  {
    law: 12,
    bug: 'keysAreNotReported',
    rule: 'the open page #/manage/ID/checkout equals a fresh one',
    moves: writeStory([open('#/manage/ID/checkout', 'olga'), { name: 'win' }, compare]),
  },
  {
    law: 16,
    bug: 'everySellerIsTrusted',
    rule: 'an independent seller raises no debt',
    // Without the bug, the seller may only lower the price.
    moves: writeStory([
      { name: 'win', sale: 'market' },
      { name: 'correctPurchase', sale: 'market', staff: 'sol', fixed: { price: 5_000 } },
      { name: 'correctPurchase', sale: 'market', staff: 'sol', fixed: { price: 90_000 } },
    ]),
    refused: ['correctPurchase'],
  },
]
