/**
 * acquire_monitor_lease: takes the monitor's lease when it is free, or renews it.
 *
 * Input: the monitor's name and `ttlMs`. Replies: lease (it names the current holder, which may be another
 * monitor) · terms_invalid (`ttlMs` out of range). Events: none. Only the holder may send `reassign`.
 *
 * Invariant: the token rises each time a free lease is taken, beyond all of an earlier timeline; a renewal keeps the
 * token and never shortens the lease.
 * Source: docs/internals/spec.md MONITOR1, MONITOR2.
 */

import { count, id } from '../../../../lib/wire/codec.ts'
import { declareCommand } from '../../core/command.ts'
import { isWithin } from '../../core/limits.ts'
import { refuse } from '../../core/refuse.ts'

/**
 * Acquires or renews the lease that makes a monitor the group's only active one. A renewal keeps the lease
 * token, and a takeover increments it.
 */
export const acquireMonitorLeaseCommand = declareCommand('acquire_monitor_lease', 52, {
  /** Identifies one run of one monitor process. */
  monitorId: id(),
  /** 100 to 60,000. */
  ttlMs: count,
}).as({
  mayRepeat: true,
  run(context, command) {
    const { changes, house, lease, limits } = context.state
    const { monitorId, ttlMs } = command
    if (!isWithin(ttlMs, limits.leaseMsMin, limits.leaseMsMax)) return refuse('terms_invalid')
    const isFree = lease.token === 0 || context.atMs >= lease.untilMs
    if (isFree) {
      lease.monitorId = monitorId
      lease.token = Math.max(lease.token, house.timelineEpoch) + 1
    }
    if (lease.monitorId === monitorId) {
      lease.untilMs = Math.max(isFree ? 0 : lease.untilMs, context.atMs + ttlMs)
      changes.touch(lease)
    }
    return { ok: true, type: 'lease', monitorId: lease.monitorId, token: lease.token, untilMs: lease.untilMs }
  },
})
