/**
 * The phases of a book.
 *
 *   pre_open ─► opening_auction ─► continuous ─► closing_auction ─► closed
 *                                    │      ▲
 *                  a price outside   ▼      │ after its time
 *                  its band:       volatility_auction
 *
 * The operator halts a book at any time, and so does a cascade of stops. `uncrossing`: an auction ends, by more trades than
 * one command makes. Leaves to phases.ts what a change does.
 *
 * Invariant: orders trade in `continuous` and `uncrossing` alone.
 * Source: docs/reference/spec.md PHASE1.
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
