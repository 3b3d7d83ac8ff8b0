/**
 * The phases of a book.
 *
 *   pre_open ─► opening_auction ─► continuous ─► closing_auction ─► closed
 *                                    │      ▲
 *                  a price outside   ▼      │ after its time
 *                  its band:       volatility_auction
 *
 * The operator can halt a book at any time, and so can a cascade of stop orders. During `uncrossing` a call
 * auction makes its trades, which may take several log entries. phases.ts performs the changes.
 *
 * Invariant: orders trade in `continuous` and `uncrossing` alone.
 * Source: docs/internals/spec.md PHASE1.
 */
export type Phase =
  | 'pre_open'
  | 'opening_auction'
  | 'continuous'
  | 'closing_auction'
  | 'volatility_auction'
  | 'halted'
  | 'closed'
  | 'uncrossing'
