/**
 * A group's state together with its event history, for tests without a store.
 *
 * As in a replica, an entry's events are in the history before the next entry is applied.
 * Source: docs/internals/spec.md ARCHIVE3.
 */
import { type Applied, apply } from '../apply.ts'
import type { MachineEntry } from '../commands.ts'
import type { Row } from '../core/changes.ts'
import { knownFeatures } from '../core/features.ts'
import type { Limits } from '../core/limits.ts'
import type { ReadSource } from '../core/read.ts'
import { emptyState, rows, type State } from '../state.ts'
import { MemoryHistory } from './memory-history.ts'
import { restored } from './restored.ts'

export class TestGroup {
  state: State
  readonly history = new MemoryHistory()
  private readonly limits: Limits | undefined

  /** Starts like a new group, by default with all features of this build. */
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

  /** Simulates a restart from rows, by default those of the current state. */
  restart(from: Iterable<Row> = rows(this.state)): void {
    this.state = this.connected(restored(from, this.limits))
  }

  /** The source that reads run against. */
  get source(): ReadSource {
    const { events, eventsAfter, positionOf } = this.history
    return { state: this.state, events, eventsAfter, positionOf }
  }

  private connected(state: State): State {
    state.past.connect(this.history)
    return state
  }
}
