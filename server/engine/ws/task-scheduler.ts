/**
 * Cuts work on many sockets ("sweeps") into short tasks for the process's scheduler.
 *
 * Anonymous clients decide how many sockets follow a stream, watch a book or listen to a topic, and bids must not
 * wait for that work. Auction events use sections.ts instead.
 *
 * Source: docs/internals/spec.md FLOW14.
 */

/** Yields the cost of each step, in frames. A clock would miss most of it, because frames are written afterwards. */
export type IncrementalTask = Iterator<number, void>

/** The cost of one socket's system call, in frames. */
export const socketCost = 32

export class TaskScheduler {
  readonly #schedule: (task: () => void) => void
  readonly #taskCost: number

  /** `schedule` runs tasks later and in order, so a small sweep does not wait for a large one to finish. */
  constructor(schedule: (task: () => void) => void, taskCost = 512) {
    this.#schedule = schedule
    this.#taskCost = taskCost
  }

  add(sweep: IncrementalTask): void {
    this.#schedule(() => {
      for (let spent = 0; spent < this.#taskCost;) {
        const step = sweep.next()
        if (step.done === true) return
        spent += step.value
      }
      this.add(sweep)
    })
  }
}
