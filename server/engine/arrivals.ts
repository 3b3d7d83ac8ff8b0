/**
 * Records when each bid reached this server, for the fairness report.
 *
 * Source: docs/internals/spec.md LEDGER12.
 */

import type { Clock } from '../../lib/runtime/clock.ts'
import type { ServerId } from '../../protocol/ids.ts'
import type { Arrival } from '../../state-cluster/engine.ts'

interface ArrivalsOptions {
  readonly serverId: ServerId
  readonly clock: Clock
  readonly houseTime: { corrected(wallMs: number): number }
}

export interface Arrivals {
  /** Returns the arrival record for a bid that was just received. */
  stamp(): Arrival | undefined
}

export function createArrivals({ clock, houseTime, serverId }: ArrivalsOptions): Arrivals {
  return {
    stamp() {
      const wallMs = wholeMs(clock.nowMs())
      return { serverId, atMs: wholeMs(houseTime.corrected(wallMs)), wallMs }
    },
  }
}

/** Even a badly wrong clock must give a time that the log accepts. */
const wholeMs = (ms: number): number => Math.max(0, Math.floor(ms))
