/**
 * A state with the history that it reads, for tests without a store.
 *
 * Leaves the log to the test.
 *
 * Invariant: events are in the history before the next entry is applied, as in a replica.
 * Source: docs/reference/spec.md ARCHIVE3.
 */
import { apply } from '../apply.ts'
import type { Row } from '../changes.ts'
import type { MachineEntry } from '../commands.ts'
import type { Applied } from '../events.ts'
import { knownFeatures } from '../features.ts'
import type { Limits } from '../limits.ts'
import type { ReadSource } from '../read.ts'
import { emptyState, rows, type State } from '../state.ts'
import { MemoryHistory } from './memory-history.ts'
import { restored } from './restored.ts'

export class TestGroup {
  state: State
  readonly history = new MemoryHistory()
  private readonly limits: Limits | undefined

  /** Begins as a new group does, with all features of this build, unless others are given. */
  constructor(limits?: Limits, features: readonly number[] = knownFeatures) {
    this.limits = limits
    this.state = this.connected(emptyState(limits))
    this.state.group.features = features
  }

  apply(entry: MachineEntry): Applied {
    const applied = apply(this.state, entry)
    this.history.add(applied.events, applied.firstPosition)
    return applied
  }

  /** Continues from rows, as after a restart: those of the state, unless others are given. */
  restart(from: Iterable<Row> = rows(this.state)): void {
    this.state = this.connected(restored(from, this.limits))
  }

  /** For reads. */
  get source(): ReadSource {
    const { events, eventsAfter, positionOf } = this.history
    return { state: this.state, events, eventsAfter, positionOf }
  }

  private connected(state: State): State {
    state.past.connect(this.history)
    return state
  }
}
