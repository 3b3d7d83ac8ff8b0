/**
 * Waits in a load process.
 *
 * Invariant: it looks again in every millisecond, so that open load leaves when it is due, and sockets are read between
 * two looks. Timers alone would not do: Node runs those that are due before any I/O, for as long as there are some.
 */
import { setImmediate, setTimeout } from 'node:timers/promises'

const tickMs = 1

export async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) {
    await setTimeout(tickMs)
    await setImmediate()
  }
}
