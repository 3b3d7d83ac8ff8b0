/**
 * Runs state nodes in the test's process, on real LMDB and loopback sockets.
 *
 * Each node keeps its folder and port across restarts. `close` stops everything and removes the folders.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Address } from '../../../lib/wire/stream.ts'
import { type TcpOptions, tcpDial, tcpListen } from '../../../lib/wire/tcp.ts'
import { systemTiming } from '../../../lib/wire/timing.ts'
import { freePort } from '../../../tests/support/ports.ts'
import { connectCluster, openStateNode, type RemoteCluster, type StateNode } from '../../index.ts'
import { snapshotLimits } from '../../peers/snapshot-limits.ts'
import { auctionMachine } from '../../replica/applied-state.ts'
import { dataFolder } from '../../storage/data-folder.ts'
import type { NodePorts, StateNodeOptions } from '../node.ts'

export type TestMembers = Map<number, Address>

export class NodeBench {
  readonly folder = mkdtempSync(join(tmpdir(), 'martillo-node-'))
  readonly #opened: { close(): Promise<void> }[] = []

  async membersOf(count: number): Promise<TestMembers> {
    const members: TestMembers = new Map()
    for (let nodeId = 1; nodeId <= count; nodeId++)
      members.set(nodeId, { host: '127.0.0.1', port: await freePort() })
    return members
  }

  dataDirOf(nodeId: number): string {
    return join(this.folder, `node-${nodeId}`)
  }

  /** The ports that a node has by default, for a test that replaces some. */
  realPorts(nodeId: number): NodePorts {
    return {
      timing: systemTiming,
      folder: dataFolder(this.dataDirOf(nodeId)),
      dial: tcpDial(),
      listen: tcpListen(),
      machine: () => auctionMachine,
      snapshots: snapshotLimits,
      around: (network) => network,
      backend: (backend) => backend,
      needed: (index) => index,
      features: (known) => known,
    }
  }

  async open(nodeId: number, members: TestMembers, more: Partial<StateNodeOptions> = {}): Promise<StateNode> {
    const node = await openStateNode({
      dataDir: this.dataDirOf(nodeId),
      nodeId,
      listen: members.get(nodeId) as Address,
      members,
      cluster: 'test',
      groupCount: 3,
      note: () => undefined,
      onFatal(error) {
        throw error
      },
      ...more,
    })
    this.#opened.push(node)
    return node
  }

  async link(members: TestMembers, principal = 'tool:test', tcp: TcpOptions = {}): Promise<RemoteCluster> {
    const remote = await connectCluster({
      nodes: [...members.values()],
      dial: tcpDial(tcp),
      timing: systemTiming,
      instance: 'test',
      principal,
    })
    this.#opened.push(remote)
    return remote
  }

  async close(): Promise<void> {
    for (const one of this.#opened.reverse()) await one.close()
    rmSync(this.folder, { recursive: true })
  }
}

/** The applied index and state hash of every group, as text. */
export const hashesOf = (node: StateNode): string =>
  node
    .status()
    .groups.map(({ appliedIndex, stateHash }) => `${appliedIndex} ${stateHash}`)
    .join(', ')
