/**
 * Batches the work that is deferred to the end of an event-loop iteration.
 *
 * All groups of a process then hand their writes to the store together and share one transaction and fsync.
 * The callbacks run in order, with nothing in between. Work that they defer runs after the next iteration.
 */
import type { Timing } from '../../lib/wire/timing.ts'

/**
 * Returns `timing` with a batching `afterTurn`. An exception in a callback ends the process, as in a timer.
 */
export function gatherTurns(timing: Timing): Timing {
  let waiting: (() => void)[] = []
  const runAll = (): void => {
    const now = waiting
    waiting = []
    for (const run of now) run()
  }
  return {
    ...timing,
    afterTurn(run) {
      if (waiting.length === 0) timing.afterTurn(runAll)
      waiting.push(run)
    },
  }
}
