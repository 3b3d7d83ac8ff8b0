/**
 * Exposes the internal state of a `RawNode` to tests, the fuzzer and the scenario runner. Production code
 * must not import this file.
 */
import type { Raft } from './raft.ts'
import { innerState, type RawNode } from './rawnode.ts'

export function coreOf(node: RawNode): Raft {
  return innerState(node)
}
