/**
 * The table of numbered features: name → number, 1 to 65535.
 *
 * Leaves to features.ts what a feature is and how it is switched on. A test may put a table of its own in place of this file.
 *
 * Invariant: a released number keeps its meaning for ever and is never used again.
 * Source: docs/reference/spec.md HOUSE2.
 */
export const featureNumbers = {
  /** Formats beside the English one, with terms of their own, and bids that are withdrawn, for many units, or commitments. */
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
  /** Refusals that a retracted bid could turn are remembered. */
  lasting_refusals: 8,
  /** An entry stops when it has done much work, and the leader proposes its other commands again. */
  bounded_entries: 9,
  /** Commands on archived auctions get a share of the time; beyond it they are to be sent again. */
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
} as const satisfies Readonly<Record<string, number>>
