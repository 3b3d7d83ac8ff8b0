/**
 * The names of the simulator's checks, and the record of the first violation, which ends the run.
 *
 * A violation is recorded instead of thrown, because the code under test might catch it. Source:
 * docs/internals/sim.md, "What is checked".
 */
export type RuleName =
  // The first twelve are explained in docs/internals/design.md, "What must never happen".
  | 'acknowledged bids survive'
  | 'one order'
  | 'price is monotone'
  | 'one hammer'
  | 'reserve'
  | 'late is late'
  | 'secrets stay secret'
  | 'money is integer'
  | 'same index, same hash'
  | 'bounded'
  // A bid that the client sent a second or more before the close is judged on an open lot.
  | 'a failure costs no bidder the lot'
  // Near a close, no client calls an old view current for more than five seconds.
  | 'what looks live is live'
  // The order of the log agrees with real time, and a read shows all that was acknowledged and nothing uncommitted.
  | 'linearizable'
  // A retry gets the first response or a justified `outcome_unknown`. A refused request never counts later.
  | 'a retry counts once'
  // A server never registers under an epoch that it had before.
  | 'epochs rise'
  // A request that got only `unavailable` or `overloaded` is not in the log.
  | 'refused means not proposed'
  // Replies, events, outbox entries, archiving and the removal of history are what the auditor predicts.
  | 'the auditor agrees'
  // In one term, only one node sends the messages of a leader.
  | 'one leader a term'
  // A server misses no event unless the feed reports a gap.
  | 'the feed reports every gap'
  // After healing, every winner and loser has been notified.
  | 'notifications are complete'
  // A replica never refuses an undamaged disk.
  | 'a sound disk is readable'
  // No process exits, and nothing is thrown, unless a fault explains it.
  | 'nothing ends without a cause'
  // No process continues after one of its writes failed.
  | 'a failed write ends the process'
  // After healing, all work finishes.
  | 'progress'
  // No timestamp is further from true time than TIME7 allows.
  | 'stamps keep to true time'
  // If nodes may keep their whole log, a node with a log gets no snapshot, and no process gets two in one term.
  | 'one snapshot is enough'
  // A node that lost its data does not vote, acknowledge or lead until it has been rebuilt.
  | 'a lost folder takes no part'
  // After 10 s without a fault, every group has committed something. Somewhat later, every node has caught up.
  | 'progress under load'
  // No server waits beyond its timeouts, and after healing no replica counts finished commands as in flight.
  | 'every promise settles'
  // A reader that gets each page from another server sees exactly the committed events, except those reported as removed.
  | 'a stream gives each event once'
  // At rest, a disk holds nothing of a removed auction except that its id is taken.
  | 'removed history is gone'
  // At rest, every replica's ledger has the leaves and the root that the committed events give.
  | 'the ledger proves the journal'
  // Replaying an auction's recorded terms, bids and audit events gives its prices and its result.
  | 'an auction replays'
  // What a bidder has won in a sale, plus what it may still win, is within its limit.
  | 'nobody owes more than its limit'
  // Trades, priorities and fees match exchange-rule.ts. At rest, money is conserved, no balance is negative, and every hold has an order.
  | 'the exchange is right'

export interface Violation {
  readonly rule: RuleName
  readonly facts: string
  /** Virtual milliseconds since the start of the run. */
  readonly elapsedMs: number
}

export class Checks {
  violation: Violation | undefined
  readonly #elapsedMs: () => number
  readonly #onViolation: () => void

  constructor(elapsedMs: () => number, onViolation: () => void) {
    this.#elapsedMs = elapsedMs
    this.#onViolation = onViolation
  }

  violate(rule: RuleName, facts: string): void {
    if (this.violation !== undefined) return
    this.violation = { rule, facts, elapsedMs: Math.round(this.#elapsedMs()) }
    this.#onViolation()
  }

  hold(condition: boolean, rule: RuleName, facts: () => string): void {
    if (!condition) this.violate(rule, facts())
  }
}

/** Whether two plain values (numbers, strings, booleans, arrays, objects) are equal; absent fields are undefined. */
export function isSame(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  const keys = new Set([...Object.keys(a), ...Object.keys(b)])
  for (const key of keys) {
    if (!isSame((a as Record<string, unknown>)[key], (b as Record<string, unknown>)[key])) return false
  }
  return true
}
