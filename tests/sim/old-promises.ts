/**
 * What a node had promised when it ended last.
 *
 * That is the ends of its logs, and its terms. An old copy of its folder does not know them. Where the leader to whom it
 * had acknowledged still leads, production finds the copy; where it does not, nothing can (IDENT5), and what the copy
 * would say may cost an acknowledged bid.
 *
 * Invariant: a copy is held back until a later leader has given it a log as long as the one that is lost.
 */
import type { Message } from '../../state-cluster/raft/index.ts'
import type { Replica } from '../../state-cluster/replica/replica.ts'

interface Promised {
  readonly term: number
  readonly lastIndex: number
}

export class OldPromises {
  #promised: readonly Promised[] = []

  /** The node ends. */
  note(replicas: readonly Replica[]): void {
    this.#promised = replicas.map((replica, groupId) => {
      const { term, lastIndex } = replica.status()
      const before = this.#promised[groupId]
      return {
        term: Math.max(term, before?.term ?? 0),
        lastIndex: Math.max(lastIndex, before?.lastIndex ?? 0),
      }
    })
  }

  /** Whether a copy would break a promise by sending this. */
  isBroken(replica: Replica, { type, term, reject }: Message): boolean {
    const promised = this.#promised[replica.groupId]
    const isVote = type === 'MsgVote' || (type === 'MsgVoteResp' && !reject)
    if (!isVote || promised === undefined) return false
    return term <= promised.term || replica.status().lastIndex < promised.lastIndex
  }
}
