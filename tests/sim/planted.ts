/**
 * Injected bugs ("planted faults"), which prove that the simulator's checks can detect real defects.
 *
 * Each is modelled on a bug in a real system, and is injected by wrapping an interface of the code under
 * test. Production code is never changed.
 */

import { crc32 } from '../../lib/runtime/checksum.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import { packTuple, unpackTuple } from '../../lib/wire/tuples.ts'
import { commitmentOf } from '../../protocol/auctions/commitments.ts'
import type { BatchOutcome } from '../../state-cluster/cluster.ts'
import type { LinkBackend } from '../../state-cluster/link/backend.ts'
import {
  type Command,
  commandCodes,
  type Row,
  requestRowKinds,
  rows,
  type State,
  streamCodes,
} from '../../state-cluster/machine/index.ts'
import type { Message } from '../../state-cluster/raft/index.ts'
import type { Machine } from '../../state-cluster/replica/applied-state.ts'
import { batchHeaderBytes, type CommandBatch } from '../../state-cluster/replica/command-batch.ts'
import type { ReplicaSettings } from '../../state-cluster/replica/settings.ts'
import {
  readCheckpoint,
  writeOfCheckpoint,
  writeOfConfState,
} from '../../state-cluster/storage/checkpoint.ts'
import {
  checkpointKey,
  entryKey,
  eventBlockKey,
  failedEntryKey,
  hardStateKey,
  installingKey,
  straysKey,
} from '../../state-cluster/storage/layout.ts'
import {
  type Store,
  type StoreRange,
  type StoreRow,
  type StoreWrite,
  withCommit,
} from '../../state-cluster/storage/store.ts'
import { type AroundMachine, joined, withApply, withCommands } from './around-machine.ts'
import type { FaultName, SimOptions } from './options.ts'
import { exchangeFaults } from './planted-exchange.ts'
import {
  withBusyHours,
  withBusyMonitors,
  withCrowd,
  withFewBidders,
  withFormat,
  withHardElections,
  withLostFolders,
  withManyBugs,
  withManyChanges,
  withManyCheckpoints,
  withManyRequests,
  withOldCopies,
  withPausedServers,
  withPowerCuts,
  withQuickArchives,
  withQuickRemovals,
  withRottenLogs,
  withSales,
  withShortLogs,
  withSlowFollowers,
  withSmallPieces,
  withSplitCommits,
  withStrandedLeaders,
  withTraders,
  withTwoGroups,
  withUpgrade,
  withWrongClocks,
} from './planted-worlds.ts'

type AroundStore = (store: Store) => Store

export interface Plant {
  readonly name: string
  readonly description: string
  /** The faults that the bug needs in order to show. The seed picks the rest. */
  readonly needs: readonly FaultName[]
  /** Adjusts the options so that the bug can show. */
  readonly tune?: (drawn: SimOptions) => SimOptions
  readonly store?: AroundStore
  readonly machine?: AroundMachine
  readonly backend?: (backend: LinkBackend) => LinkBackend
  /** Wraps the timing of each node process. */
  readonly timing?: (timing: Timing) => Timing
  /** Changes a clock frame between nodes. Return `undefined` to drop it. */
  readonly clocks?: (body: Uint8Array, clock: Pick<Clock, 'nowMs'>) => Uint8Array | undefined
  /**
   * Called once per node process. The result changes each outgoing Raft message, or returns `undefined` to
   * drop it.
   */
  readonly messages?: (clock: Clock) => (message: Message) => Message | undefined
  /** Overrides the index from which, according to the leader, members still need the log. */
  readonly needed?: (index: number) => number
  /** Overrides the run's replica settings. */
  readonly settings?: Partial<ReplicaSettings>
}

// ── Disk ───────────────────────────────────────────────────────────────────────────────────────────────

const tagAt = 2
const entryTag = entryKey(0 as never, 0)[tagAt]
const hardStateTag = hardStateKey(0 as never)[tagAt]
const checkpointTag = checkpointKey(0 as never)[tagAt]
const installingTag = installingKey(0 as never)[tagAt]
const straysTag = straysKey(0 as never, new Uint8Array())[tagAt]
const eventsTag = eventBlockKey(0 as never, { kind: 0, key: '' }, 0)[tagAt]

function isAll(writes: readonly StoreWrite[], ...tags: readonly (number | undefined)[]): boolean {
  return writes.length > 0 && writes.every(({ key }) => tags.includes(key[tagAt]))
}

/**
 * Reports the selected commits as durable too early. Reads see them immediately, as with a page cache, so
 * only a power cut shows the difference.
 */
function early(isEarly: (writes: readonly StoreWrite[]) => boolean): AroundStore {
  return (store) => {
    const cache = new Map<string, StoreWrite>()
    // Commits are still reported in order.
    let before: Promise<void> = Promise.resolve()
    const early = withCommit(store, (writes, commit) => {
      const done = commit(writes)
      if (!isEarly(writes)) {
        before = done
        return done
      }
      for (const write of writes) cache.set(textOf(write.key), write)
      const forget = (): void => {
        for (const write of writes) {
          if (cache.get(textOf(write.key)) === write) cache.delete(textOf(write.key))
        }
      }
      done.then(forget, () => undefined)
      return before
    })
    return {
      ...early,
      get(key) {
        const cached = cache.get(textOf(key))
        return cached === undefined ? store.get(key) : cached.value
      },
      range: (range) => (cache.size === 0 ? store.range(range) : merged(store, range, cache.values())),
    }
  }
}

function merged(
  store: Store,
  { from, to, reverse, limit }: StoreRange,
  cached: Iterable<StoreWrite>,
): StoreRow[] {
  const rows = new Map<string, StoreRow>()
  for (const row of store.range({ from, to })) rows.set(textOf(row.key), row)
  for (const { key, value } of cached) {
    const text = textOf(key)
    if (text < textOf(from) || text >= textOf(to)) continue
    if (value === undefined) rows.delete(text)
    else rows.set(text, { key, value })
  }
  const sorted = [...rows].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, row]) => row)
  return (reverse ? sorted.reverse() : sorted).slice(0, limit)
}

const textOf = (key: Uint8Array): string => String.fromCharCode(...key)

/** Recomputes a log entry's checksum, so that corrupt content passes the check. */
function resealed({ key, value }: StoreRow): StoreRow {
  if (key[tagAt] !== entryTag) return { key, value }
  const copy = value.slice()
  new DataView(copy.buffer).setUint32(0, crc32(copy.subarray(4), crc32(key)))
  return { key, value: copy }
}

// ── Machine ────────────────────────────────────────────────────────────────────────────────────────────

export const plants: readonly Plant[] = [
  {
    name: 'acknowledge-before-fsync',
    description: 'log entries count as durable as soon as they are given to the disk',
    needs: ['blackout', 'crash'],
    tune: withPowerCuts,
    store: early(
      (writes) => isAll(writes, entryTag, hardStateTag) && writes.some(({ key }) => key[tagAt] === entryTag),
    ),
  },
  {
    name: 'vote-before-fsync',
    description: 'a vote leaves before it is on the disk, and a power cut forgets it',
    needs: ['voteCrash', 'crash', 'pause'],
    tune: withHardElections,
    store: early((writes) => isAll(writes, hardStateTag)),
  },
  {
    name: 'applied-index-in-another-transaction',
    description: 'a checkpoint writes its applied index first and its rows in a transaction of their own',
    needs: ['crash', 'blackout'],
    tune: withManyCheckpoints,
    store: (store) =>
      withCommit(store, async (writes, commit) => {
        const records = writes.filter(({ key }) => key[tagAt] === checkpointTag)
        const rest = writes.filter(({ key }) => key[tagAt] !== checkpointTag)
        if (records.length === 0 || rest.length === 0) return await commit(writes)
        await commit(records)
        await commit(rest)
      }),
  },
  {
    name: 'failure-mark-not-kept',
    description: 'a node that restarts with a fixed build applies an entry that it has reported as failing',
    needs: ['bug'],
    tune: withManyBugs,
    store: (store) =>
      withCommit(store, (writes) =>
        store.commit(writes.filter(({ key }) => Buffer.compare(key, failedEntryKey(0 as never)) !== 0)),
      ),
  },
  {
    name: 'failed-fsync-ignored',
    description: 'a write that failed counts as done, and the process continues',
    needs: ['diskFail', 'diskFull'],
    store: (store) => withCommit(store, (writes, commit) => commit(writes).catch(() => undefined)),
  },
  {
    name: 'entry-checksum-ignored',
    description: 'a log entry is read whether its checksum matches or not',
    needs: ['bitFlip', 'tornWrite', 'crash'],
    tune: withRottenLogs,
    store: (store) => ({
      ...withCommit(store, (writes, commit) => commit(writes)),
      get: (key) => {
        const value = store.get(key)
        return value === undefined ? undefined : resealed({ key, value }).value
      },
      *range(range) {
        for (const row of store.range(range)) yield resealed(row)
      },
    }),
  },
  {
    name: 'retry-counted-twice',
    description: 'the request id of a command is not looked up',
    needs: ['loss'],
    machine: withCommands((state, command) => {
      if (!('requestId' in command)) return command
      state.requests['bySubject'].delete(command.subject)
      forgetLast(state, command)
      return command
    }),
  },
  {
    name: 'age-of-a-repeat-ignored',
    description: 'a repeat whose first sending is forgotten is judged like a new request',
    needs: ['loss'],
    tune: withManyRequests,
    machine: withCommands((_state, command) => {
      if (!('requestId' in command)) return command
      const { ageMs: _, ...fresh } = command
      return fresh as Command
    }),
  },
  {
    name: 'held-up-request-looks-new',
    description: 'what waited in the sockets of a paused server is proposed without an age',
    needs: ['serverPause'],
    tune: withPausedServers,
    backend(backend) {
      const seen = new Set<number>()
      const planted = (batch: CommandBatch): CommandBatch => {
        const sum = crc32(batch.bytes)
        const isRepeat = seen.has(sum)
        seen.add(sum)
        return isRepeat ? batch : { ...batch, ageMs: 0 }
      }
      return { ...backend, propose: (groupId, batches) => backend.propose(groupId, batches.map(planted)) }
    },
  },
  {
    name: 'last-request-not-kept',
    description: 'a row does not keep the last request that was accepted in it',
    needs: ['loss'],
    tune: withManyRequests,
    machine: withCommands((state, command) => {
      forgetLast(state, command)
      return command
    }),
  },
  {
    name: 'epoch-given-again',
    description: 'the epochs of a server are forgotten with its row',
    needs: ['serverStop', 'serverCrash'],
    machine: withCommands((state, command) => {
      state.epochs.gone = 0
      return command
    }),
  },
  {
    name: 'conductor-epoch-not-checked',
    description: 'any server that claims to conduct an auction conducts it, whatever its epoch',
    needs: ['doppelganger'],
    machine: withCommands((state, command) => {
      if (command.type !== 'conduct') return command
      return { ...command, epoch: state.servers.get(command.serverId)?.epoch ?? command.epoch }
    }),
  },
  {
    name: 'close-by-local-clock',
    description: 'a deadline is compared with the clock of the replica, not with the stamp of the entry',
    needs: ['clock'],
    machine: (machine, clock) => ({
      ...machine,
      apply(state, entry, index) {
        const isPulse = entry.commands.some((command) => command.type === 'conduct')
        const atMs = isPulse
          ? Math.max(state.group.lastAtMs, clock.nowMs())
          : Math.max(state.group.lastAtMs, entry.atMs)
        return machine.apply(state, { ...entry, atMs }, index)
      },
    }),
  },
  {
    name: 'stamps-follow-the-wall-clock',
    description: 'time that goes by is measured with the clock that an operator can set',
    needs: ['clock'],
    tune: withWrongClocks,
    timing({ clock, ...timing }) {
      const sinceMs = clock.nowMs()
      let latestMs = 0
      const monotonicMs = (): number => {
        latestMs = Math.max(latestMs, clock.nowMs() - sinceMs)
        return latestMs
      }
      return { ...timing, clock: { ...clock, monotonicMs } }
    },
  },
  {
    name: 'a-node-believes-its-own-clock',
    description: 'a node takes every clock for as right as its own, whatever the others show',
    needs: ['clock', 'blackout', 'crash'],
    tune: withWrongClocks,
    clocks: (body, clock) => packTuple([clock.nowMs(), ...unpackTuple(body).slice(1)]),
  },
  {
    name: 'clocks-not-compared',
    description: 'nodes do not exchange their clocks, so nobody knows how long all of them were down',
    needs: ['clock', 'blackout', 'crash'],
    tune: withWrongClocks,
    clocks: () => undefined,
  },
  {
    name: 'two-hammers',
    description: 'an auction that ended can be closed once more',
    needs: [],
    machine: withCommands((state, command) => {
      if (command.type === 'close_auction') reopen(state, command.auctionId, ['sold', 'passed'])
      return command
    }),
  },
  {
    name: 'closed-auction-reopened',
    description: 'an auction that passed can be extended, and is open again',
    needs: [],
    tune: withFewBidders,
    machine: withCommands((state, command) => {
      if (command.type === 'extend_auction') reopen(state, command.auctionId, ['passed'])
      return command
    }),
  },
  {
    name: 'outage-extension-applied-twice',
    description: 'the pulse that ends an outage does not move the mark from which the next is measured',
    needs: ['serverCrash', 'serverPause', 'blackout'],
    machine: withApply((state, entry, apply) => {
      const marks = entry.commands.flatMap((command) => {
        const server = command.type === 'conduct' ? state.servers.get(command.serverId) : undefined
        return server === undefined ? [] : [{ server, markMs: server.lastConductedMs }]
      })
      const applied = apply(entry)
      const isOutage = applied.events.some(
        (event) => event.type === 'auction_extended' && event.reason === 'outage',
      )
      if (isOutage) for (const { server, markMs } of marks) server.lastConductedMs = markMs
      return applied
    }),
  },
  {
    name: 'old-leader-serves-reads',
    description: 'a node that believes that it leads answers a linearizable read without asking a majority',
    needs: ['partition'],
    tune: withStrandedLeaders,
    backend: (backend) => ({
      ...backend,
      readIndex: (groupId) => Promise.resolve(backend.appliedIndex(groupId)),
    }),
  },
  {
    name: 'refused-outside-the-log',
    description: 'a leader refuses at once what not every replica can apply, and nothing remembers it',
    needs: [],
    tune: withUpgrade,
    backend: (backend) => ({
      ...backend,
      async propose(groupId, batches) {
        const outcome = await backend.propose(
          groupId,
          batches.filter((batch) => !isRefusal(batch)),
        )
        if (outcome.kind !== 'done') return outcome
        const proposed = [...outcome.outcomes]
        const refused: BatchOutcome = [{ ok: false, code: 'terms_invalid' }]
        const outcomes = batches.map((batch) =>
          isRefusal(batch) ? refused : (proposed.shift() ?? 'unknown'),
        )
        return { ...outcome, outcomes }
      },
    }),
  },
  {
    name: 'feed-gap-after-resume',
    description: 'a replica that installed a snapshot does not report the gap in its feed',
    needs: ['partition', 'crash'],
    tune: withShortLogs,
    backend: (backend) => ({
      ...backend,
      watch: (groupId, watcher) =>
        backend.watch(groupId, {
          batch: (batch) => watcher.batch(batch),
          applied: (index) => watcher.applied(index),
          gap: (index) => watcher.applied(index),
          leader: (view) => watcher.leader(view),
        }),
    }),
  },
  {
    name: 'snapshot-half-applied',
    description: 'the mark that a snapshot is being installed is not on the disk',
    needs: ['crash', 'snapshotCrash'],
    tune: withShortLogs,
    store: (store) => {
      const marks = new Map<string, Uint8Array | undefined>()
      const isMark = (key: Uint8Array): boolean => key[tagAt] === installingTag
      return {
        ...withCommit(store, (writes, commit) => {
          for (const { key, value } of writes) if (isMark(key)) marks.set(key.join(), value)
          return commit(writes.filter(({ key }) => !isMark(key)))
        }),
        get: (key) => (isMark(key) ? marks.get(key.join()) : store.get(key)),
      }
    },
  },
  {
    name: 'monitor-acts-without-its-lease',
    description: 'a reassignment is executed whichever monitor holds the lease',
    needs: ['monitorPause', 'serverCrash', 'serverPause', 'partition'],
    tune: withBusyMonitors,
    machine: withApply((state, entry, apply) => {
      if (!entry.commands.some(({ type }) => type === 'reassign')) return apply(entry)
      // One command at a time: a lease may change hands between two of them.
      return joined(
        entry.commands.map((command) => {
          const { lease } = state
          const { monitorId, token, untilMs } = lease
          if (command.type !== 'reassign' || token === 0) return apply({ ...entry, commands: [command] })
          lease.untilMs = Number.MAX_SAFE_INTEGER
          const applied = apply({ ...entry, commands: [{ ...command, monitorId, token }] })
          lease.untilMs = untilMs
          return applied
        }),
      )
    }),
  },
  {
    name: 'reassignment-epoch-not-checked',
    description: 'a server that came back is taken for the dead one that the monitor knew',
    needs: ['monitorPause', 'serverCrash', 'serverPause', 'partition'],
    tune: withBusyMonitors,
    machine: withCommands((state, command) => {
      if (command.type !== 'reassign') return command
      return { ...command, epoch: state.servers.get(command.serverId)?.epoch ?? command.epoch }
    }),
  },
  {
    name: 'compaction-ignores-followers',
    description: 'the log is cut while a follower takes a snapshot, and it needs the next when that has come',
    needs: ['crash', 'pause', 'partition'],
    tune: withSlowFollowers,
    settings: { logKeptBytesMax: 0, memberSilenceMs: 0 },
  },
  {
    name: 'only-leaders-keep-log',
    description: 'only the leader keeps log for members that lag: the next one has to send another snapshot',
    needs: ['crash', 'pause', 'partition'],
    tune: withSlowFollowers,
    needed: () => Number.MAX_SAFE_INTEGER,
  },
  {
    name: 'members-left-out-of-a-checkpoint',
    description: 'a checkpoint keeps the members of the one before it, and a restart uses those',
    needs: ['members', 'crash'],
    tune: withManyChanges,
    store: (store) =>
      withCommit(store, (writes, commit) => {
        const before = readCheckpoint(store, 0 as never)
        if (before === undefined) return commit(writes)
        return commit(
          writes.map((write) => {
            if (write.key[tagAt] !== checkpointTag) return write
            const reader = { get: () => write.value, range: () => [] }
            return writeOfConfState(reader, 0 as never, before.confState)
          }),
        )
      }),
  },
  {
    name: 'checkpoint-counts-before-its-rows',
    description: 'the record of a checkpoint in pieces says that the rows are in their places already',
    needs: ['crash', 'blackout'],
    tune: withSmallPieces,
    store: (store) =>
      withCommit(store, (writes, commit) => {
        const [write] = writes
        if (write?.value === undefined || !isAll(writes, checkpointTag)) return commit(writes)
        const { value } = write
        const position = readCheckpoint({ get: () => value, range: () => [] }, 0 as never)
        return commit(position === undefined ? writes : [writeOfCheckpoint(0 as never, position)])
      }),
  },
  {
    name: 'checkpoint-in-two-commits-of-one-turn',
    description:
      'a checkpoint trusts that two commits which are given to the disk together get there together',
    needs: ['crash', 'blackout'],
    tune: withSplitCommits,
    store: (store) =>
      withCommit(store, (writes, commit) => {
        const records = writes.filter(({ key }) => key[tagAt] === checkpointTag)
        const rest = writes.filter(({ key }) => key[tagAt] !== checkpointTag)
        if (records.length === 0 || rest.length === 0) return commit(writes)
        const first = commit(records)
        return Promise.all([first, commit(rest)]).then(() => undefined)
      }),
  },
  {
    name: 'incarnation-not-drawn',
    description: 'all folders have one incarnation, so an empty one is taken for the one that was lost',
    needs: ['folderLost', 'crash'],
    tune: withLostFolders,
    timing: (timing) => ({
      ...timing,
      randomBytes: (length) => (length === 8 ? new Uint8Array(length) : timing.randomBytes(length)),
    }),
  },
  {
    name: 'old-copy-not-noticed',
    description:
      'heartbeats do not name what a follower has acknowledged, so an old copy of it follows for ever',
    needs: ['oldCopy'],
    tune: withOldCopies,
    messages: () => (message) => (message.type === 'MsgHeartbeat' ? { ...message, commit: 0 } : message),
  },
  {
    name: 'archive-read-beyond-the-log',
    description:
      'an id is taken by an auction that the log brings later: a crash left its events on the disk',
    needs: ['crash', 'blackout'],
    tune: withQuickArchives,
    machine: withApply((state, entry, apply) => {
      const { group, past } = state
      const { eventsOf } = past
      past.eventsOf = (kind, key) => {
        const { eventsMade } = group
        group.eventsMade = Number.MAX_SAFE_INTEGER
        const events = eventsOf.call(past, kind, key)
        group.eventsMade = eventsMade
        return events
      }
      const applied = apply(entry)
      past.eventsOf = eventsOf
      return applied
    }),
  },
  {
    name: 'removed-before-its-age',
    description: 'the history of an auction goes after half of the time for which the house keeps it',
    needs: [],
    tune: withQuickRemovals,
    machine: withApply((state, entry, apply) => {
      const { house } = state
      const { settings } = house
      const { historyForMs } = settings
      if (historyForMs === undefined) return apply(entry)
      const hasty = { ...settings, historyForMs: historyForMs / 2 }
      house.settings = hasty
      const applied = apply(entry)
      if (house.settings === hasty) house.settings = settings
      return applied
    }),
  },
  {
    name: 'removed-history-stays',
    description: 'a replica counts as removed what it has not taken off its disk',
    needs: [],
    tune: withQuickRemovals,
    store: (store) =>
      withCommit(store, (writes, commit) =>
        commit(writes.filter(({ key, value }) => key[tagAt] !== eventsTag || value !== undefined)),
      ),
  },
  {
    name: 'removed-history-beside-a-snapshot',
    description: 'a follower that takes a snapshot keeps what the leader has removed since it was away',
    needs: ['crash', 'partition'],
    tune: withQuickRemovals,
    store: (store) =>
      withCommit(store, (writes, commit) => commit(writes.filter(({ key }) => key[tagAt] !== straysTag))),
  },
  {
    name: 'private-events-in-memory',
    description: 'a checkpoint leaves out what is private to a bidder, and a restart forgets it',
    needs: ['crash'],
    tune: withShortLogs,
    store: (store) =>
      withCommit(store, (writes, commit) => commit(writes.filter((write) => !isOfAccount(write)))),
  },
  {
    name: 'page-from-its-cursor',
    description: 'a page of a stream begins with the event of its cursor, not after it',
    needs: [],
    backend: (backend) => ({
      ...backend,
      read: (read, args) =>
        backend.read(
          read,
          withStreamArgs(args, ({ after = 0 }) => ({ after: Math.max(0, after - 1) })),
        ),
    }),
  },
  {
    name: 'stream-of-the-first-group',
    description: 'a stream of any group is read in the first one',
    needs: [],
    tune: withTwoGroups,
    backend: (backend) => ({
      ...backend,
      read: (read, args) =>
        backend.read(
          read,
          withStreamArgs(args, () => ({ groupId: 0 })),
        ),
    }),
  },
  {
    name: 'read-index-of-the-first-group',
    description: 'a linearizable read of any group waits for an index of the first one',
    needs: ['partition', 'crash'],
    tune: withTwoGroups,
    backend: (backend) => ({ ...backend, readIndex: () => backend.readIndex(0 as never) }),
  },
  {
    name: 'rows-beyond-ten-thousand',
    description: 'a state is loaded with its first 10,000 rows, and its hash covers no more',
    needs: ['crash'],
    tune: withCrowd,
    machine: (machine) => ({
      ...machine,
      apply: (state, entry, index) => machine.apply(state, entry, index),
      restoring: (all) => machine.restoring(firstOf(all, 10_000)),
      stateHash: (state) => machine.stateHash(loaded(machine, firstOf(rows(state), 10_000))),
    }),
  },
  {
    name: 'followers-wait-for-silence',
    description: 'a leader sends to a follower that is behind only while no new entries come',
    needs: ['crash'],
    tune: withBusyHours,
    messages: (clock) => {
      let newest = 0
      let grownAtMs = 0
      return (message) => {
        if (message.type !== 'MsgApp') return message
        const last = message.entries.at(-1)?.index ?? 0
        if (last > newest) grownAtMs = clock.monotonicMs()
        newest = Math.max(newest, last, message.commit)
        const isBusy = clock.monotonicMs() - grownAtMs < 1_000
        return isBusy && message.index + 20 < newest ? undefined : message
      }
    },
  },
  {
    name: 'reserve-forgotten-where-prices-fall',
    description: 'a reverse auction is sold above the price that its buyer would pay at most',
    needs: [],
    tune: withFormat('reverse'),
    machine: withCommands((state, command) => {
      if (command.type !== 'place_bid') return command
      const terms = inMemory(state, command.auctionId)?.terms as { reserve?: number | undefined } | undefined
      if (terms !== undefined) terms.reserve = undefined
      return command
    }),
  },
  {
    name: 'price-falls-through-an-outage',
    description: 'an outage moves the close of a Dutch auction, and its price has fallen meanwhile',
    needs: ['serverPause', 'serverCrash'],
    tune: withFormat('dutch'),
    machine: withApply((state, entry, apply) => {
      const before = new Map([...state.auctions.all()].map(({ clock, id }) => [id, clock]))
      const applied = apply(entry)
      for (const event of applied.events) {
        if (event.type !== 'auction_extended' || event.schedule === undefined) continue
        const auction = inMemory(state, event.auctionId)
        if (auction === undefined) continue
        auction.clock = before.get(auction.id)
        state.changes.touch(auction)
      }
      return applied
    }),
  },
  {
    name: 'withdrawn-bid-still-counts',
    description: 'a sealed bid that was withdrawn is opened with the others',
    needs: [],
    tune: withFormat('sealed'),
    machine: withApply((state, entry, apply) => {
      const kept = entry.commands.flatMap((command) => {
        if (command.type !== 'withdraw_bid') return []
        const bidder = inMemory(state, command.auctionId)?.bidderOf(command.subject)
        return bidder === undefined ? [] : [{ bidder, order: bidder.order }]
      })
      const applied = apply(entry)
      for (const { bidder, order } of kept) {
        if (bidder.auction.hasEnded) continue
        bidder.order = order
        state.changes.touch(bidder)
      }
      return applied
    }),
  },
  {
    name: 'reveal-taken-at-its-word',
    description:
      'a bid that is revealed is not compared with the commitment that its bidder made before the close',
    needs: [],
    tune: withFormat('sealed'),
    machine: withApply((state, entry, apply) => {
      for (const command of entry.commands) {
        if (command.type !== 'reveal_bid') continue
        const { amount, auctionId, nonce, subject } = command
        const bidder = inMemory(state, auctionId)?.bidderOf(subject)
        if (bidder?.commitment !== undefined)
          bidder.commitment = commitmentOf({ amount, auctionId, bidder: subject, nonce })
      }
      return apply(entry)
    }),
  },
  {
    name: 'winner-pays-its-own-bid',
    description: 'in a Vickrey auction the winner pays what it bid, not what it had to beat',
    needs: [],
    tune: withFormat('vickrey'),
    machine: withApply((state, entry, apply) => {
      const applied = apply(entry)
      const events = applied.events.map((event) => {
        if (event.type !== 'auction_sold') return event
        const hammerPrice = inMemory(state, event.auctionId)?.winner?.maxBid ?? event.hammerPrice
        return { ...event, hammerPrice }
      })
      return { ...applied, events }
    }),
  },
  {
    name: 'equal-bids-share-a-place',
    description: 'where bidders see ranks, all of them hear the place of the bid before theirs',
    needs: [],
    tune: withFormat('reverse'),
    machine: withApply((_state, entry, apply) => {
      const applied = apply(entry)
      const events = applied.events.map((event) =>
        event.type === 'ranked' && event.rank > 1 ? { ...event, rank: event.rank - 1 } : event,
      )
      return { ...applied, events }
    }),
  },
  {
    name: 'units-sold-beyond-the-supply',
    description: 'the last bid that is filled gets all that it asked for, not what is left',
    needs: [],
    tune: withFormat('multi_unit'),
    machine: withApply((_state, entry, apply) => {
      const applied = apply(entry)
      const events = applied.events.map((event) => {
        if (event.type !== 'auction_sold' || event.allocations === undefined) return event
        const last = event.allocations.at(-1)
        if (last === undefined) return event
        const more = { ...last, quantity: last.quantity + 1 }
        return { ...event, allocations: [...event.allocations.slice(0, -1), more] }
      })
      return { ...applied, events }
    }),
  },
  {
    name: 'limit-of-each-lot-alone',
    description:
      'a bid on a lot is held against the limit of its bidder without what that may owe for others',
    needs: [],
    tune: withSales,
    machine: withCommands((state, command) => {
      if (command.type !== 'place_bid') return command
      for (const sale of state.sales.after(undefined, state.sales.size)) {
        const paddle = sale.paddleOf(command.subject)
        if (paddle !== undefined) paddle.claimed = 0
      }
      return command
    }),
  },
  {
    name: 'later-lots-stay',
    description: 'soft close of a lot moves that lot alone, and later ones close before it or with it',
    needs: [],
    tune: withSales,
    machine: withCommands((_state, command) => {
      if (command.type !== 'create_sale') return command
      const { closesEveryMs: _, ...terms } = command.terms
      return { ...command, terms }
    }),
  },
  {
    name: 'group-closes-apart',
    description: 'the lots of a closing group each keep their own close',
    needs: [],
    tune: withSales,
    machine: withCommands((_state, command) => {
      if (command.type !== 'create_auction') return command
      const { closingGroup: _, ...terms } = command.terms
      return { ...command, terms }
    }),
  },
  {
    name: 'absentee-bids-out-of-order',
    description: 'of equal absentee bids, the one that was left last takes the lead',
    needs: [],
    tune: withSales,
    machine: withCommands((state, command) => {
      if (command.type !== 'conduct' && command.type !== 'open_lot') return command
      for (const auction of state.auctions.all())
        if (auction.status === 'scheduled')
          for (const bidder of auction.bidders) if (bidder.order > 0) bidder.order = 1_000 - bidder.alias
      return command
    }),
  },
  {
    name: 'won-after-reopening',
    description: 'a lot is opened again, and its hammer price still counts in what its winner owes',
    needs: [],
    tune: withSales,
    machine: withApply((state, entry, apply) =>
      joined(
        entry.commands.map((command) => {
          const auction = command.type === 'reopen_lot' ? state.auctions.get(command.auctionId) : undefined
          const winner = auction?.winner
          const paddle = winner && state.sales.ofLot(auction)?.paddleOf(winner.id)
          const won = paddle?.won
          const applied = apply({ ...entry, commands: [command] })
          if (paddle !== undefined && won !== undefined && applied.replies[0]?.ok) paddle.won = won
          return applied
        }),
      ),
    ),
  },
  {
    name: 'deposit-counted-again',
    description: 'a deposit whose reference is known counts once more for the limit of its bidder',
    needs: [],
    tune: withSales,
    machine: withCommands((state, command) => {
      if (command.type !== 'record_deposit') return command
      const sale = state.sales.get(command.saleId)
      const paddle = sale?.paddleOf(command.bidderId)
      if (paddle !== undefined && sale?.depositOf(command.reference) !== undefined)
        paddle.deposit += command.amount
      return command
    }),
  },
  {
    name: 'block-forgotten-for-bids',
    description: 'who is blocked in all sales gets no paddle, but bids with the one that it has',
    needs: [],
    tune: withSales,
    machine: withCommands((state, command) => {
      if (command.type === 'place_bid') state.sales.unblock(command.subject)
      return command
    }),
  },
  {
    name: 'deduplication-lost-in-a-snapshot',
    description: 'a checkpoint leaves out the requests that were answered, and its hash does so too',
    needs: ['crash', 'loss'],
    machine: (machine) => ({
      apply: (state, entry, index) => machine.apply(state, entry, index),
      restoring: (all) => machine.restoring(withoutRequests(all)),
      stateHash: (state) => machine.stateHash(loaded(machine, withoutRequests(rows(state)))),
    }),
  },
  ...exchangeFaults.map((fault): Plant => ({ ...fault, tune: withTraders })),
]

function isOfAccount({ key }: StoreWrite): boolean {
  return key[tagAt] === eventsTag && key[tagAt + 1] === streamCodes.account
}

interface StreamArgs {
  readonly groupId: number
  readonly key: string
  readonly after?: number
}

/** Changes what a read of a stream asks for; other reads stay as they are. */
function withStreamArgs<Args>(args: Args, change: (args: StreamArgs) => Partial<StreamArgs>): Args {
  const given = args as Args & StreamArgs
  const isOfStream = typeof given === 'object' && given !== null && 'kind' in given && 'after' in given
  return isOfStream ? { ...given, ...change(given) } : args
}

/** Whether a batch consists of a single `refuse_command`. */
function isRefusal({ bytes, count }: CommandBatch): boolean {
  return count === 1 && bytes[batchHeaderBytes + 1] === commandCodes.refuse_command
}

/** Returns the auction only if it is in memory, because an archived auction is not part of the state. */
function inMemory({ auctions }: State, auctionId: string): ReturnType<State['auctions']['get']> {
  const auction = auctions.get(auctionId as never)
  return auction !== undefined && auctions.at(auction.ordinal) === auction ? auction : undefined
}

/** Erases the last request recorded in the rows of the command's auction and bidder. */
function forgetLast(state: State, command: Command): void {
  if (!('auctionId' in command && 'subject' in command)) return
  const auction = inMemory(state, command.auctionId)
  if (auction === undefined) return
  auction.managedA = 0
  state.changes.touch(auction)
  const bidder = auction.bidderOf(command.subject)
  if (bidder === undefined) return
  bidder.requestA = 0
  state.changes.touch(bidder)
}

function reopen(state: State, auctionId: string, from: readonly string[]): void {
  const auction = inMemory(state, auctionId)
  if (auction === undefined || !from.includes(auction.status)) return
  state.auctions.ended.remove(auction)
  auction.closesAtMs = Math.max(auction.closesAtMs, state.group.lastAtMs + 60_000)
  state.auctions.setStatus(auction, 'open')
}

function loaded(machine: Machine, all: Iterable<Row>): State {
  const steps = machine.restoring(all)
  let step = steps.next()
  while (step.done !== true) step = steps.next()
  return step.value
}

function* firstOf(all: Iterable<Row>, count: number): Generator<Row> {
  let given = 0
  for (const row of all) {
    if (given++ === count) return
    yield row
  }
}

function* withoutRequests(all: Iterable<Row>): Generator<Row> {
  for (const row of all) if (row.kind !== requestRowKinds.requests) yield row
}

export function plantNamed(name: string): Plant | undefined {
  return plants.find((plant) => plant.name === name)
}
