/**
 * One real follower takes a log from a scripted leader: Raft, the journal, the state machine, the feed, the ledger,
 * history, and checkpoints into LMDB. It prints a `Replay` as JSON.
 *
 *     node replay.mjs LOG_FILE DATA_FOLDER [digests]
 *
 * follower.ts bundles this file against each build's sources, so it may import only what the last release has too.
 */
import { createHash, type Hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { deserialize } from 'node:v8'
import type { GroupId } from '../../protocol/ids.ts'
import { LinkService } from '../../state-cluster/link/service/service.ts'
import { type HostKind, openHost } from '../../state-cluster/node/host.ts'
import { linkBackend } from '../../state-cluster/node/link-backend.ts'
import { EMPTY_BYTES, newConfState } from '../../state-cluster/raft/index.ts'
import { auctionMachine, type Machine } from '../../state-cluster/replica/applied-state.ts'
import { loadRows } from '../../state-cluster/storage/checkpoint.ts'
import { openData } from '../../state-cluster/storage/data-folder.ts'
import { eventsRange } from '../../state-cluster/storage/layout.ts'
import type { FixedLog } from './log.ts'

export interface Replay {
  /** Of all threads, from the first bid to the end of the last checkpoint. */
  readonly cpuMicros: number
  /** Computing them costs CPU, so a run either has digests or is measured. */
  readonly digests?: Readonly<Record<string, string>>
}

const [logFile = '', dataDir = '', mode] = process.argv.slice(2)
const hasDigests = mode === 'digests'
const log = deserialize(readFileSync(logFile)) as FixedLog
const groupId = 0 as GroupId
const results = createHash('sha256')
const feed = createHash('sha256')
let onAcknowledged = (): void => undefined

const digestingMachine: Machine = {
  ...auctionMachine,
  apply(...given) {
    const applied = auctionMachine.apply(...given)
    if (applied.replies.some(({ ok }) => !ok)) throw new Error('a command of the log was refused')
    results.update(JSON.stringify([applied.replies, applied.events]))
    return applied
  },
}

const follower: HostKind = {
  birth: () => ({
    meta: {
      clusterId: 'c'.repeat(32),
      nodeId: 2,
      groupCount: 1,
      incarnation: 'd'.repeat(16),
      isFounding: false,
    },
    position: { index: 1, term: 1, confState: newConfState([1, 2, 3]) },
    members: new Map(),
  }),
  check: () => undefined,
  transport: () => ({
    send: () => onAcknowledged(),
    sendSnapshot: () => Promise.reject(new Error('a follower sends no snapshot')),
    sendClocks: () => undefined,
  }),
  machine: () => (hasDigests ? digestingMachine : auctionMachine),
}

function onFatal(error: Error): never {
  throw error
}

const host = await openHost({ dataDir, settings: { electionTicks: 100_000 }, onFatal }, follower)
host.start(false)
const replica = host.replica(groupId)
const link = new LinkService({
  backend: linkBackend(host, () => []),
  timing: host.timing,
  fault: () => undefined,
})
let lastIndex = 1
let fedIndex = 0

/** Reads the new frames of the feed, as a server's link does. They are encoded when they are first read. */
function followFeed(): void {
  const ring = link.ring(groupId)
  for (let next = ring?.after(fedIndex); next !== undefined; next = ring?.after(fedIndex)) {
    const { body, index } = next
    if (hasDigests) feed.update(body)
    fedIndex = index
  }
}

/** Sends one entry at a time, each of which commits the one before it. The last also commits itself. */
async function append(entries: readonly Uint8Array[]): Promise<void> {
  for (const [at, data] of entries.entries()) {
    const index = ++lastIndex
    await new Promise<void>((resolve) => {
      onAcknowledged = resolve
      replica.step({
        type: 'MsgApp',
        to: 2,
        from: 1,
        term: 1,
        logTerm: 1,
        index: index - 1,
        commit: at === entries.length - 1 ? index : index - 1,
        entries: [{ type: 'EntryNormal', term: 1, index, data }],
        vote: 0,
        snapshot: null,
        reject: false,
        rejectHint: 0,
        context: EMPTY_BYTES,
        responses: [],
      })
    })
    followFeed()
  }

  while (replica.applied.appliedIndex < lastIndex) await setTimeout(1)
  followFeed()
}

const shorten = (hash: Hash): string => hash.digest('hex').slice(0, 16)

function digestMemory(): Record<string, string> {
  const { ledger } = replica.applied
  if (ledger === undefined) throw new Error('the log opens no ledger')
  return {
    results: shorten(results),
    feed: shorten(feed),
    state: replica.applied.hash(),
    ledger: shorten(createHash('sha256').update(ledger.rootAt(ledger.size))),
  }
}

async function digestDisk(): Promise<Record<string, string>> {
  const store = await openData(dataDir)
  const rows = createHash('sha256')
  const history = createHash('sha256')
  for (const [name, bytes] of loadRows(store, groupId)) rows.update(name).update(bytes)
  for (const { key, value } of store.range(eventsRange(groupId))) history.update(key).update(value)
  await store.close()
  return { rows: shorten(rows), history: shorten(history) }
}

await append(log.setUp)
const before = process.cpuUsage()
await append(log.bids)
await replica.checkpointed()
const { system, user } = process.cpuUsage(before)

const inMemory = hasDigests && digestMemory()
link.close()
await host.close()
const replay: Replay = {
  cpuMicros: system + user,
  ...(inMemory && { digests: { ...inMemory, ...(await digestDisk()) } }),
}
process.stdout.write(JSON.stringify(replay))
