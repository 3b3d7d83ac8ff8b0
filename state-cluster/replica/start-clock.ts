/**
 * Checks at startup that a sole voter's wall clock is plausible.
 *
 * Several nodes can compare their clocks, but a single node has only its last timestamp. It refuses a clock
 * that is over a minute earlier or over 30 days later, unless the operator accepts the clock. With nothing on
 * sale, it allows four years.
 *
 * Source: docs/internals/spec.md TIME5.
 */

/** A clock further behind the last timestamp is an error. Smaller differences are corrected gradually. */
export const behindMsMax = 60_000
/** A longer downtime is rare, whereas a clock that is wrong by years is common. */
const aheadMsMax = 30 * 24 * 3_600_000
/** A yearly event may skip some years. A limit remains, because a far later date would expire stored records. */
const idleAheadMsMax = 4 * 366 * 24 * 3_600_000

/** Either the machine's clock or the timestamps in the data folder are wrong. */
export class ClockError extends Error {
  override readonly name = 'ClockError'
  readonly code = 'clock_impossible'
  readonly retryable = false
}

/** Throws ClockError if the clock is implausible. `lastStampMs` is 0 if there is no timestamp yet. */
export function checkStartClock(lastStampMs: number, wallMs: number, isIdle = false): void {
  const offMs = wallMs - lastStampMs
  if (lastStampMs === 0 || (offMs >= -behindMsMax && offMs <= (isIdle ? idleAheadMsMax : aheadMsMax))) return
  const dates = `this machine's clock shows ${isoOf(wallMs)}, and the last entry was made at ${isoOf(lastStampMs)}`
  throw new ClockError(
    offMs < 0
      ? `${dates}, which is later: set the clock and start again. If the clock is right and the entry is not, ` +
          "start with --accept-clock and correct the cluster's time with martillo house shift-clock"
      : `${dates}, more than 30 days ago: set the clock and start again, or, if it is right, start with --accept-clock`,
  )
}

function isoOf(ms: number): string {
  const date = new Date(ms)
  return Number.isNaN(date.getTime()) ? `${ms} ms after 1970` : date.toISOString()
}
