/**
 * Builds a state from the rows of a checkpoint, in any order of rows.
 *
 * It works in steps, so that a replica can do other work between them. Throws `CodecError` for rows that do not belong
 * together, and `FeatureUnknownError` for a feature that this build does not know. Costs O(rows log rows). Leaves the rows
 * of a domain to its loader, and layouts to the classes of the rows.
 *
 * Invariant: the state has the hash of the one whose rows they are, and behaves like it.
 * Source: docs/reference/spec.md HASH1, HASH4, HOUSE2, SNAP4.
 */
import { corrupt } from '../../lib/wire/codec.ts'
import type { Row } from './changes.ts'
import type { RowLoader } from './domain.ts'
import { domains } from './domains/registry.ts'
import { requireKnown } from './features.ts'
import { groupKind } from './group.ts'
import type { Limits } from './limits.ts'
import { outboxRowKind } from './outbox.ts'
import { requestRowKinds } from './request-log.ts'
import { emptyState, type State } from './state.ts'

/** Rows, and records in rows, that one step takes: a few milliseconds of work. */
export const restoreStepRows = 1_024

/**
 * The state whose rows these are, built in steps so that a caller can do other work between them. Rows are taken from
 * `rows` as they are needed. A step takes `restoreStepRows`, and what the last row had beyond that; each yields how
 * many it took. Limits as for `emptyState`. A store that gives rows by kind, in order of the kinds' codes, needs no
 * more memory than the state. Throws `CodecError` on rows that this version did not write.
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
    const loader = domain.loader(state)
    for (const kind of domain.rowKinds) loaders.set(kind, loader)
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

/** A row of requests or outbox entries has many of them. */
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
