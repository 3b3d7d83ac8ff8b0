/** Stories that are written down, because chance would seldom tell them. */
import { bookRules } from '../laws/book.ts'
import { bookEntryRules } from '../laws/book-entries.ts'
import { interestRules } from '../laws/interests.ts'
import { limitRules } from '../laws/limits.ts'
import { addresses, isForStaff } from '../pages/addresses.ts'
import type { Mishap } from '../pages/network.ts'
import type { Move, Reader } from './moves.ts'

/** Unless a move says otherwise, Olga acts on Ann in the gala, and Cy is the second person. */
export const writeStory = (moves: readonly (Pick<Move, 'name'> & Partial<Move>)[]): Move[] =>
  moves.map((move, at) => ({
    staff: 'olga',
    colleague: 'vera',
    guest: 'ann',
    other: 'cy',
    sale: 'gala',
    seed: 10 ** 9 + at,
    fixed: {},
    ...move,
  }))

/** Ann's two records share a bill, which the second one holds. Her payment must get one receipt, not one for each. */
const paymentAfterMerges = writeStory([
  { name: 'win' },
  { name: 'mergePaddles' },
  { name: 'mergePeople' },
  { name: 'payOwnBill' },
])

/** Only the lot leaves Ann's blocked paddle. Her page must still ask for the shipping, and Cy's for the rest. */
const debtLeftByJoin = writeStory([
  { name: 'win' },
  { name: 'addInvoiceLine', fixed: { kind: 'shipping', amount: 700 } },
  { name: 'issueInvoices' },
  { name: 'admitBidder', fixed: { status: 'blocked' } },
  { name: 'mergePaddles' },
  { name: 'payOwnBill', guest: 'cy' },
])

/** Ann is due a refund for one lot, and her debt for another is written off. Her card must pay what her bill shows. */
const creditBesideWriteOff = writeStory([
  { name: 'win' },
  { name: 'payOwnBill' },
  { name: 'win' },
  { name: 'issueInvoices' },
  { name: 'writeOffInvoice', lot: '2', fixed: { writtenOff: true } },
  {
    name: 'issueCreditNote',
    lot: '1',
    fixed: { amount: 300, lines: undefined, lineId: undefined, part: undefined, lost: undefined },
  },
  { name: 'payOwnBill' },
])

/** Ann is told that the lot went to Cy. Once they turn out to be one person, the win must be announced again. */
const lotRegainedByJoin = writeStory([
  { name: 'importResults', seed: 60_496_298, fixed: { premiumBasisPoints: 500 } },
  { name: 'mixUpPaddles', seed: 1_121_832_694 },
  { name: 'blockBidder', seed: 3_400_902_659 },
  { name: 'mergePaddles', seed: 537_000_953 },
])

/** Ann has only receipts for the first invoice, and no money is left to carry over. She must still get its replacement. */
const reissueAfterDispute = writeStory([
  { name: 'win' },
  { name: 'payFromMail' },
  { name: 'loseDispute' },
  { name: 'reissueInvoice', fixed: { name: 'Ann Ltd' } },
])

/** Cy wins without an account and does not pay. Ann's first offer is withdrawn, she declines the second, and accepts the third. */
const writeResale = (sale: string): Move[] =>
  writeStory([
    { name: 'winAfterErasure' },
    { name: 'offerLot' },
    { name: 'withdrawOffer' },
    { name: 'offerLot' },
    { name: 'answerOffer', fixed: { accept: false } },
    { name: 'offerLot' },
    { name: 'answerOffer', fixed: { accept: true } },
    { name: 'issueInvoices' },
    { name: 'sendInvoice' },
    { name: 'payCashier' },
    { name: 'openMailedLinks' },
  ]).map((move) => ({ ...move, sale }))

/** Ann's purchase is already void, so the reopening changes no debt, and History has no amount for it. */
const soldAgainByTimer = writeStory([
  { name: 'winByTimer' },
  { name: 'voidPurchase' },
  { name: 'reopenUntilTimer' },
])

/** Ann has signed in by e-mail before staff mistype her number, and Dee has not. */
const eveningOnPhones = writeStory([
  { name: 'signInByMail' },
  { name: 'turnOnPush' },
  { name: 'win' },
  { name: 'voidPurchase' },
  { name: 'regainLead' },
  { name: 'mistypeNumber' },
  { name: 'tryWrongNumber' },
  { name: 'mistypeNumber', guest: 'dee' },
  { name: 'tryWrongNumber', guest: 'dee' },
  { name: 'correctNumber', guest: 'dee' },
  { name: 'signInByText', guest: 'dee' },
])

export const open = (address: string, reader: Reader, sale = 'gala', mishap?: Mishap['kind']) =>
  ({ name: 'page', sale, page: { act: 'open', address, reader, mishap } }) as const
const disconnect = (reader: Reader) => ({ name: 'page', page: { act: 'disconnect', reader } }) as const
export const compare = { name: 'page', page: { act: 'compare' } } as const

/** Ann's bid bar takes the place of the notice of her win. The close removes the bar, and her device shows no late notice. */
const winUnderBidBar = writeStory([
  { name: 'payDeposit', sale: 'spring' },
  { name: 'win', sale: 'spring' },
  open('#/sale/ID', 'ann', 'spring'),
  compare,
  { name: 'returnDeposits', sale: 'spring' },
  compare,
])

const mishaps = [undefined, 'fail', 'delay'] as const

/** Sockets drop early, because a reconnect would hide a change that a page had missed. */
export const eveningWithEveryPage = writeStory([
  { name: 'win' },
  { name: 'issueInvoices' },
  { name: 'win', sale: 'single' },
  ...addresses.map((address, at) =>
    open(address, isForStaff(address) ? 'olga' : 'ann', 'gala', mishaps[at % 3]),
  ),
  open('#/bids', 'cy', 'gala', 'fail'),
  open('#/auction/ID', 'cy', 'spring', 'delay'),
  open('#/sale/ID', 'visitor'),
  open('#/desk/ID', 'omar', 'spring'),
  open('#/manage/ID/door', 'vera'),
  open('#/manage/ID/checkout', 'carl'),
  open('#/desk/ID', 'vera'),
  open('#/office/balances', 'manager'),
  open('#/manage/ID', 'manager'),
  open('#/manage/ID', 'sol', 'market'),
  disconnect('ann'),
  disconnect('carl'),
  { name: 'loseLot' },
  { name: 'correctPurchase', fixed: { price: 4_000 } },
  { name: 'payAtDesk' },
  { name: 'donate', fixed: { amount: 5_000 } },
  { name: 'checkIn', guest: 'dee' },
  { name: 'editSale', fixed: { title: 'Winter gala' } },
  { name: 'bidOnSocket', sale: 'spring', showsAdvanceBids: true },
  { name: 'win', sale: 'market' },
  { name: 'correctPurchase', sale: 'single', fixed: { price: 15_000 } },
  compare,
])

/** Cy pays half of Ann's bill by card, and is no longer her partner when a part of it is refunded. */
const refundToFormerPartner = writeStory([
  { name: 'win' },
  { name: 'linkPeople', guest: 'cy', other: 'ann' },
  { name: 'issueInvoices' },
  { name: 'payShare' },
  { name: 'payCashier' },
  { name: 'unlinkPerson', guest: 'cy' },
  { name: 'recordRefund', fixed: { amount: 700, method: 'card' } },
])

const unitsOnPhones = writeStory([
  { name: 'turnOnPush' },
  { name: 'turnOnPush', guest: 'cy' },
  { name: 'bidForUnits' },
])

/** Cy's maximum is far above the price, and still below the reserve. Ann then buys the passed lot. */
export const maximumBelowReserve = writeStory([
  { name: 'placeBid', lot: '5', fixed: { amount: 10_000 } },
  { name: 'placeBid', lot: '5', guest: 'cy', fixed: { amount: 90_000 } },
  { name: 'closeAuction', lot: '5' },
  { name: 'offerLot', lot: '5' },
  { name: 'answerOffer', fixed: { accept: true } },
])

/** Cy outbids Ann on lot 2 before the sale. Both are reminded when lot 1 is called, and Ann's reminder outlasts the lot. */
const advanceBids = writeStory([
  { name: 'turnOnPush' },
  { name: 'placeBid', lot: '2', fixed: { amount: 2_500 } },
  { name: 'placeBid', lot: '2', guest: 'cy', fixed: { amount: 9_000 } },
  { name: 'win', guest: 'cy' },
  { name: 'win', guest: 'cy' },
]).map((move) => ({ ...move, sale: 'spring', showsAdvanceBids: true }))

/** Each lot has a written bid, and staff add a fee to two of them. They confirm only the second edit. */
export const feeOverBook = writeStory([
  { name: 'leaveWrittenBids', sale: 'spring', showsAdvanceBids: true },
  { name: 'editAuction', sale: 'spring', lot: '1', fixed: { lotFee: 500, voidWrittenBids: false } },
  { name: 'editAuction', sale: 'spring', lot: '2', fixed: { lotFee: 500, voidWrittenBids: true } },
])

/** Ann's limit does not cover all that she bids online and in writing, and she gets a new number before the sale. */
const waitingBook = writeStory([
  { name: 'fillBook' },
  { name: 'withdrawFromBook' },
  { name: 'handOutNumbers' },
  { name: 'callFromBook' },
  { name: 'callFromBook' },
  { name: 'callFromBook' },
]).map((move) => ({ ...move, sale: 'spring', showsAdvanceBids: true }))

/** Ann's limit covers her written bid or her maximum at a silent table, but not both. */
export const limitOverSections = {
  title: 'one limit in a live and a silent section',
  moves: writeStory([{ name: 'bidInBothSections', sale: 'spring', showsAdvanceBids: true }]),
  rules: [limitRules.total],
}

/** Both of Ann's records hear of the gala's tag, and the merged one not of its new title, which is Bob's first match. Then the fair changes. */
const noticesOfMatches = writeStory([
  { name: 'turnOnPush' },
  { name: 'saveInterests' },
  { name: 'publishFair' },
  { name: 'saveInterests', guest: 'ann2' },
  { name: 'saveInterests', guest: 'bob' },
  { name: 'retitleLot', fixed: { form: 'Not*' } },
  { name: 'retagLot', fixed: { form: '* & Spirits' } },
  { name: 'mergePeople', other: 'ann2' },
  { name: 'retitleLot', lot: '4', fixed: { form: '*s' } },
  { name: 'changeDate', sale: 'fair', fixed: { byMs: -86_400_000 } },
  { name: 'callOff', sale: 'fair' },
])

export interface SavedStory {
  readonly title: string
  readonly moves: readonly Move[]
  /** The story exists for these rules, and fails if one of them checks nothing. */
  readonly rules: readonly string[]
  /** The moves that the server must refuse. Default: none. */
  readonly refused?: readonly string[]
}

const resaleRules = [
  'only an accepted offer sells, and at its total',
  'the recipient of a withdrawn offer is told',
  'a winner who owes money has a name',
  'a mailed link leads to its page',
  'invoice PDFs ask for what is owed',
  'invoice pages ask for what is owed',
]

export const savedStories: readonly SavedStory[] = [
  { title: 'a payment after two merges', moves: paymentAfterMerges, rules: ['a payment gets one receipt'] },
  {
    title: 'a debt that a join leaves behind',
    moves: debtLeftByJoin,
    rules: ['"My bids" shows what is owed'],
  },
  {
    title: 'a credit beside a written-off debt',
    moves: creditBesideWriteOff,
    rules: ['"My bids" shows what is owed', 'a button charges what it shows'],
  },
  {
    title: 'a lot that a join brings back',
    moves: lotRegainedByJoin,
    rules: ['somebody who was told that they won has won, at that price'],
  },
  {
    title: 'a reissue after a lost dispute',
    moves: reissueAfterDispute,
    rules: ['an invoice that continues a mailed one is mailed'],
  },
  { title: "the resale of a sale's lot", moves: writeResale('gala'), rules: resaleRules },
  { title: 'the resale of a single item', moves: writeResale('single'), rules: resaleRules },
  {
    title: 'a reopened lot that its timer sells again',
    moves: soldAgainByTimer,
    rules: ['the history of voidPurchase has amounts'],
  },
  {
    title: 'an evening with push and mistyped numbers',
    moves: eveningOnPhones,
    rules: [
      'somebody whose browser shows that they lead does lead',

      'a mistyped number opens no account whose owner has signed in',
      'correcting a number ends its sign-ins',
    ],
  },
  {
    title: 'a maximum below the reserve',
    moves: maximumBelowReserve,
    rules: [
      'a lot whose top bid is below its reserve is listed',
      'a lot that is listed below its reserve can still be sold',
      'the list of lots below their reserves reveals no maximum',
    ],
  },
  {
    title: 'a refund to a former partner',
    moves: refundToFormerPartner,
    rules: ['"Received from you" agrees with the attached receipt'],
  },
  {
    title: 'a live sale with advance bids',
    moves: advanceBids,
    rules: [
      'somebody who was told that they are outbid does not lead',
      'a lot that is announced as coming up has not ended',
    ],
  },
  {
    title: 'a win under the bid bar',
    moves: winUnderBidBar,
    rules: ['the open page #/sale/ID equals a fresh one'],
  },
  {
    title: 'a lot fee over written bids',
    moves: feeOverBook,
    refused: ['editAuction'],
    rules: Object.values(bookEntryRules),
  },
  { title: 'written bids beside advance bids', moves: waitingBook, rules: Object.values(bookRules) },
  limitOverSections,
  { title: 'notices of matching lots', moves: noticesOfMatches, rules: Object.values(interestRules) },
  {
    title: 'push for an auction of several units',
    moves: unitsOnPhones,
    rules: [
      'a browser shows a win of several units at their total',
      'somebody who was texted that they won has won, at that price',
    ],
  },
]
