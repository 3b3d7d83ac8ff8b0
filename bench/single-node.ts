/**
 * One in-process replica with real Raft on a real disk, for benchmarks.
 *
 * Commands are proposed as a server would, and the outbox is emptied as a publisher would. There is no queue,
 * as in a single-process deployment. A refused command fails the benchmark. The temporary data folder is
 * removed afterwards.
 */

import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type Command,
  openSingleNode,
  type ReplicaSettings,
  type Reply,
  type SingleNode,
} from '../state-cluster/index.ts'
import { reads } from '../state-cluster/machine/index.ts'
import { groupId, serverId } from './bids.ts'

const outboxPage = 1_000

/** Rejects when the command is refused. */
type Must = (command: Command) => Promise<Reply>

export interface BenchNode {
  readonly node: Pick<SingleNode, 'load' | 'status'>
  readonly must: Must
  readonly cluster: SingleNode
  emptyOutbox(): Promise<void>
}

function mustOf(propose: (command: Command) => Promise<Reply>): Must {
  return (command) =>
    propose(command).then((reply) => {
      if (!reply.ok) throw new Error(`${command.type} was refused: ${reply.code}`)
      return reply
    })
}

/** Runs `measure` on a new replica with a registered server. */
export async function onSingleNode<Result>(
  measure: (node: BenchNode) => Promise<Result>,
  settings: Partial<ReplicaSettings> = {},
): Promise<Result> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'martillo-bench-'))
  const cluster = await openSingleNode({
    dataDir: folder.path,
    settings,
    onFatal(error) {
      throw error
    },
  })
  const must = mustOf((command) => cluster.propose(groupId, command))
  try {
    const enlisting = { type: 'enlist_server', serverId, webhooksOnly: true } as const
    const { epoch } = (await must(enlisting)) as Reply & { readonly epoch: number }
    const emptyOutbox = async (): Promise<void> => {
      for (;;) {
        const page = await cluster.read(reads.outbox, { groupId, serverId, after: 0, limit: outboxPage })
        const positions = page.map(({ position }) => position)
        if (page.length > 0) await must({ type: 'acknowledge_positions', serverId, epoch, positions })
        if (page.length < outboxPage) return
      }
    }
    return await measure({ cluster, node: cluster, must, emptyOutbox })
  } finally {
    await cluster.close()
  }
}
