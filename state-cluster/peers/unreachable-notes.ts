/**
 * Collects the peers whose messages were dropped, and reports each peer and group once after the current
 * event-loop iteration.
 *
 * The report must be deferred because Raft is still emitting messages when one is dropped.
 *
 * Source: docs/internals/spec.md PEER10.
 */
import type { GroupId } from '../../protocol/ids.ts'

export class UnreachableNotes {
  readonly #afterTurn: (run: () => void) => void
  readonly #report: (nodeId: number, groupId: GroupId) => void
  #notes = new Map<number, Set<GroupId>>()

  constructor(afterTurn: (run: () => void) => void, report: (nodeId: number, groupId: GroupId) => void) {
    this.#afterTurn = afterTurn
    this.#report = report
  }

  note(nodeId: number, groupId: GroupId): void {
    if (this.#notes.size === 0) this.#afterTurn(() => this.#tell())
    this.#notes.getOrInsertComputed(nodeId, () => new Set()).add(groupId)
  }

  #tell(): void {
    const notes = this.#notes
    this.#notes = new Map()
    for (const [nodeId, groups] of notes) {
      for (const groupId of groups) this.#report(nodeId, groupId)
    }
  }
}
