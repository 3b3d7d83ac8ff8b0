/**
 * Rebuilds a state from the rows of a checkpoint, which may come in any order. Costs O(rows log rows).
 *
 * Throws `CodecError` for inconsistent rows, and `FeatureUnknownError` for a feature that this build does not
 * know.
 *
 * Invariant: the restored state has the same hash and behaviour as the one that was saved.
 * Source: docs/internals/spec.md HASH1, HASH4, HOUSE2, SNAP4.
 */
import { corrupt } from '../../lib/wire/codec.ts'
import type { Row } from './core/changes.ts'
import type { RowLoader } from './core/domain.ts'
import { requireKnown } from './core/features.ts'
import { groupKind } from './core/group.ts'
import type { Limits } from './core/limits.ts'
import { requestRowKinds } from './core/request-log.ts'
import { outboxRowKind } from './outbox.ts'
import { domains } from './registry.ts'
import { emptyState, type State } from './state.ts'

/** Rows, and records in rows, that one step takes: a few milliseconds of work. */
export const restoreStepRows = 1_024

/**
 * Builds the state in steps, so that the caller can do other work in between. Each step reads about
 * `restoreStepRows` from `rows` and yields the number that it read. If the rows come in order of their kind
 * codes, none is buffered. `limits` is as for `emptyState`. Throws `CodecError` on malformed rows.
 */
export function* restoring(rows: Iterable<Row>, limits?: Limits): Generator<number, State> {
  const state = emptyState(limits)
  const loaders = loadersOf(state)
  const early: Row[] = []
  const load = (row: Row, isLast: boolean): boolean => {
    const loader = loaders.get(row.kind) ?? corrupt(`rows: kind ${row.kind} is not known`)
    return loader.load(row, isLast)
  }
  yield* paced(rows, weightOf, (row) => {
    if (!load(row, false)) early.push(row)
  })
  early.sort((x, y) => x.kind - y.kind)
  yield* paced(early, weightOf, (row) => {
    if (!load(row, true)) corrupt(`rows: ${row.kind} ${row.key} without those that it names`)
  })
  for (const loader of new Set(loaders.values())) yield* paced(loader.finish(), one, nothing)
  return state
}

function loadersOf(state: State): ReadonlyMap<number, RowLoader> {
  const trunk = trunkLoader(state)
  const loaders = new Map(
    [groupKind, ...Object.values(requestRowKinds), outboxRowKind].map((kind) => [kind, trunk]),
  )
  for (const domain of domains) {
    const loader = domain.loader?.(state)
    if (loader !== undefined) for (const kind of domain.rowKinds ?? []) loaders.set(kind, loader)
  }
  return loaders
}

function trunkLoader(state: State): RowLoader {
  const { changes, group, outbox, refusals, requests } = state
  return {
    load({ kind, value }) {
      if (kind === requestRowKinds.requests) requests.load(value)
      else if (kind === requestRowKinds.refusals) refusals.load(value)
      else if (kind === outboxRowKind) outbox.load(value)
      else {
        group.load(value)
        requireKnown(group.features)
        changes.load(group)
      }
      return true
    },
    *finish() {
      yield* requests.indexing()
      yield* refusals.indexing()
      yield* outbox.indexing()
    },
  }
}

const one = (): number => 1
const nothing = (): void => undefined

/** Counts a block of requests or outbox entries by its number of records. */
function weightOf({ kind, value }: Row): number {
  const isBlock =
    kind === requestRowKinds.requests || kind === requestRowKinds.refusals || kind === outboxRowKind
  return isBlock ? value.length : 1
}

/** Works through items, and yields after each `restoreStepRows` of them. */
function* paced<T>(
  items: Iterable<T>,
  weigh: (item: T) => number,
  work: (item: T) => void,
): Generator<number, void> {
  let done = 0
  for (const item of items) {
    work(item)
    done += weigh(item)
    if (done < restoreStepRows) continue
    yield done
    done = 0
  }
  if (done > 0) yield done
}
