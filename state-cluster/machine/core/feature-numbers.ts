/**
 * The table of numbered features: name → number, 1 to 65535.
 *
 * features.ts explains how features work. A test may replace this file with its own table.
 *
 * Invariant: a released number keeps its meaning for ever and is never used again.
 * Source: docs/internals/spec.md HOUSE2.
 */
export const featureNumbers = {
  /** Formats other than the English one, with their terms, bid withdrawal, quantities and commitments. */
  auction_formats: 1,
  /** Sales with lots, paddles, limits and charges. */
  sales: 2,
  /** Markets, accounts and order books. */
  exchange: 3,
  /** Several webhooks of a buyer, each with kinds and secrets of its own. */
  webhook_endpoints: 4,
  /** Trace contexts travel with commands to the notifications that they cause. */
  traces: 5,
  /** A Merkle tree over the journal, with the terms of auctions, the arrival of bids and the charges of sales. */
  ledger: 6,
  /** A Dutch auction that opens too late to reach its floor gets its whole duration. */
  dutch_floor: 7,
  /** Rejections that a retracted bid could reverse are remembered for retries. */
  lasting_refusals: 8,
  /** An entry stops when it has done much work, and the leader proposes its other commands again. */
  bounded_entries: 9,
  /** Commands on archived auctions are rate-limited, and must be retried when over the limit. */
  paced_archive: 10,
  /**
   * Absentee bids left before a lot opens are resolved together, so the highest one wins. Commands of a sale's staff are
   * decided without regard to hidden amounts, so a refusal reveals none.
   */
  first_run_fixes: 11,
  /** Contact details, sign-in codes, watch lists, the organisation's details, chosen paddle numbers, and notices by e-mail. */
  people: 12,
  /** Draft sales, edits of lots and sales with their versions, private fields of lots, and the schedule of a sale. */
  catalogue: 13,
  /** Purchases, invoices, payments, corrections and offers after the close, consignors, and tax rates finer than a basis point. */
  invoices: 14,
  /** Saved cards, attempts to charge, and the payments, refunds and disputes that providers report. */
  cards: 15,
  /** Silent and live sales, room bids without a paddle, written bids, paper results, donations, fixed-price items, and the organisation's logo. */
  sale_day: 16,
  /** A command that the state machine cannot apply is set aside, and its lot or sale is paused for staff. */
  incidents: 17,
  /** Jobs of a sale's staff, sign-in links that are limited to a sale, and consignors barred from their own lots. */
  staff_jobs: 18,
  /** Lots get back the time that an outage took from their last minutes, and keep announced times when a clock is corrected. */
  lost_time: 19,
  /** Payments and saved cards record whether they are tests, and essential mail ignores an unsubscription. */
  payment_modes: 20,
  /** Tables, parties and notes of guests, corrections from a later guest list, and fair market values corrected after the close. */
  working_lists: 21,
  /** Corrections of bids, closing times, terms and payments: removed bids, deep undo, paused sales and undone payments. */
  corrections: 22,
  /** Merged records, linked people, check-in at the door, and limits on what one guest may bid, pledge or buy. */
  one_account: 23,
  /** Sections of a sale, announcements, second copies of lots, self-checkout, letters, and copied or practice sales. */
  whole_gala: 24,
  /** Customer accounts and transfers between sales, carried lots, charge classes, and the platform fee. */
  customer_accounts: 25,
  /** Imported wins are announced when staff confirm them, and staff see failed payment pages and disputes of unknown outcome. */
  outside_checks: 26,
  /** Every refusal of a bid is remembered, and a retry whose refusal may be forgotten is not run. */
  final_refusals: 27,
  /** Money keeps its origin through corrections, replacements inherit, and debts can be written off. */
  traced_money: 28,
  /** A record belongs to one person, and notices follow from changes in a bidder's standing. */
  own_records: 29,
  /** The group decides in its log which command to set aside, and failing background work is parked. */
  agreed_incidents: 30,
  /** A new date moves a whole sale by local time, and two guests' paddles can be swapped. */
  moved_dates: 31,
  /** The loss of a server extends every lot that is about to close, and so does a late removal of bids under a soft close. */
  fair_closes: 32,
  /** Members share their settings and secrets in one encrypted record. */
  members: 33,
  /** People are told when their balance, statement or closing time differs from the last message, and previews list all that an act moves. */
  one_answer: 34,
  /** The site's webhook can ask for the results of lots, and a block covers auctions outside sales. */
  site_users: 35,
  /** A payment names who paid it, a payer's position includes disputes and deposits, and single items follow the rules of lots. */
  one_position: 36,
  /** Mobile numbers with their consent, sign-in by text, and the counts and failures of text messages. */
  text_messages: 37,
  /** Each group indexes the books in which a person was offered a lot. It also refuses a flood of bids on archived lots sooner. */
  indexed_past: 38,
  /** Servers report whether they are serving their bidders, and lots wait for a slow return, an overload or a planned stop. */
  served_closes: 39,
  /** A corrected address or number ends its sign-ins, a second way in needs confirming, and failed texts are sent again. */
  right_phone: 40,
  /** Lots extend alone or in groups, a lot can sell "times the money", a leader can lower a maximum, and winners get one summary. */
  timed_sales: 41,
  /** The books record deliveries and releases, a prepayment follows a merge, and a payment that was marked on an order can be undone. */
  lot_handovers: 42,
  /** A result from elsewhere can have a total that the lot's units do not divide. */
  lot_totals: 43,
  /** A long interruption or a restore moves closes by whole days, and the loss of a sale's whole room counts as a failure. */
  interruptions: 44,
  /** A sale's pages can say where to collect before anybody bids. */
  public_pickup: 45,
  /** A lost room waits for a visitor, a clock that is set ahead moves passed closes by days, and staff can end a restore's notice. */
  unseen_closes: 46,
  /** Staff can take back the simulated payment and delivery of a lot. */
  simulation_undo: 47,
  /** An open dispute, unpaid shipping or a hold by staff keeps a lot from leaving. */
  held_lots: 48,
  /** Buyers who ask for it hear of auctions that match their interests, and no notification is made that nobody can receive. */
  interest_notices: 49,
  /** An independent seller can put no debt on a stranger, and cannot use up what all sellers share. */
  independent_sellers: 50,
  /** While no bidder can reach the deployment, no timed lot closes in any sale. */
  unreachable: 51,
  /** A hold lasts until a release, a lift or the end of its cause, and a release covers only what staff saw. */
  lasting_holds: 52,
  /** A live sale can show its advance bids, and bidders hear when their live lot comes up. */
  advance_bids: 53,
  /** An interest is a saved search, a sale counts as told once its notice is delivered, and account warnings are durable. */
  delivered_notices: 54,
  /** A sale or an item records whether it is the house's, and any other seller is independent, with or without a fee. */
  own_sales: 55,
  /** Lots wait while most of the lost bidders are missing, and a hold ends with the lots that it protected. */
  returning_bidders: 56,
  /** Written bids wait for the call, and a lot that never opened reopens as uncalled or scheduled. */
  waiting_book: 57,
  /** Revoking a buyer's tokens also pauses their webhooks, until each is saved again. A paddle can change without losing its limit. */
  paused_webhooks: 58,
  /** FIX, the trading page and the command line each have a trading session of their own, above those of programs. */
  client_sessions: 59,
  /** A person's record has the fate of their messages, an operator's mail is marked, and corrections pass waiting notices of interests. */
  recorded_messages: 60,
  /** Only an untouched result reopens, a purchase keeps its commission terms and a lot its consignor, and an open dispute holds its lots. */
  kept_results: 61,
  /** Erasure takes contact details off invoices, a single item that bears a fee counts from its close, staff can be cataloguers, and a change of settings records what changed. */
  named_acts: 62,
  /** Lost bidders are sampled by their hashes, the single items that close first are named, and a fair warning has its lot's sequence number. */
  fair_samples: 63,
  /** A cancel-all with a request key takes effect once, and each repeat gets its first count. */
  keyed_cancels: 64,
  /** A site's backend has a role, a failing event of its webhook delays only its own sale, ended offers are reported, and requested mail is sent once. */
  site_backends: 65,
  /** A win cuts a paddle's other maximums to its limit, a bid that staff enter counts in full, and a lot's text follows its consignor. */
  counted_book: 66,
} as const satisfies Readonly<Record<string, number>>
