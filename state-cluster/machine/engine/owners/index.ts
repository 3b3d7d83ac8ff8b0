/**
 * The owners domain: the servers that open and close auctions on time, and the monitor that watches them.
 *
 * Invariant: each epoch and lease token is issued once, so a command from a former holder can be rejected.
 * Source: docs/internals/spec.md OWNER1 to OWNER10, MONITOR1 to MONITOR3, OUTAGE1 to OUTAGE9, FAIR1 to FAIR14.
 */
import type { ServerId } from '../../../../protocol/ids.ts'
import type { ByType } from '../../core/command.ts'
import type { ApplyContext, Domain } from '../../core/domain.ts'
import { Epochs, epochsKind } from '../auctions/epochs.ts'
import { Servers, serverKind, serverOf } from '../auctions/servers.ts'
import { acknowledgePositionsCommand } from './acknowledge-positions.ts'
import { acquireMonitorLeaseCommand } from './acquire-monitor-lease.ts'
import { conducted, lease, reassigned, serverEnlisted } from './commands.ts'
import { conductCommand } from './conduct.ts'
import { enlistServerCommand } from './enlist-server.ts'
import {
  noticeLongInterruption,
  noticeRestore,
  noticeSkippedTime,
  undoFalseInterruption,
} from './long-interruption.ts'
import { reportLostBiddersCommand } from './lost-room.ts'
import { leaseKind, MonitorLease } from './monitor-lease.ts'
import { reassignCommand } from './reassign.ts'
import { includeOpenedLots } from './recovery.ts'
import { Recovery, recoveryKind } from './recovery-row.ts'
import { releaseServerCommand } from './release-server.ts'
import { noticeSilence } from './silence.ts'
import { waitForBidders } from './waits.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly servers: Servers
    readonly lease: MonitorLease
    readonly epochs: Epochs
    readonly recovery: Recovery
  }
}

const commands = [
  conductCommand,
  enlistServerCommand,
  releaseServerCommand,
  acknowledgePositionsCommand,
  acquireMonitorLeaseCommand,
  reassignCommand,
  reportLostBiddersCommand,
] as const

export const owners: Domain = {
  name: 'owners',
  firstCode: 48,
  commands,
  replies: [serverEnlisted, conducted, lease, reassigned],
  parts({ changes, limits }) {
    const epochs = new Epochs()
    return {
      epochs,
      servers: new Servers(changes, epochs, limits),
      lease: new MonitorLease(),
      recovery: new Recovery(changes),
    }
  },
  rowKinds: [serverKind, leaseKind, epochsKind, recoveryKind],
  *rows({ epochs, lease, recovery, servers }) {
    if (epochs.flags !== 0) yield epochs
    if (lease.token > 0) yield lease
    if (recovery.flags !== 0) yield recovery
    yield* servers.sorted()
  },
  loader: ({ changes, epochs, lease, recovery, servers }) => ({
    load({ key, kind, value }) {
      if (kind === serverKind) servers.load(serverOf(key as ServerId, value))
      else {
        const row = kind === leaseKind ? lease : kind === recoveryKind ? recovery : epochs
        row.load(value)
        changes.load(row)
      }
      return true
    },
    finish: () => [],
  }),
  beginEntry(context, silentMs, commands) {
    noticeLongInterruption(context, commands)
    noticeSilence(context, silentMs, commands)
    waitForBidders(context, commands)
  },
  endEntry(context) {
    const { outbox, servers } = context.state
    includeOpenedLots(context)
    servers.dropIdle((id) => outbox.lengthOf(id))
  },
  shiftClock(context, fromMs, settled) {
    shiftClock(context, fromMs)
    undoFalseInterruption(context)
    for (const id of noticeSkippedTime(context, fromMs)) settled.add(id)
  },
  highestEpoch: ({ epochs, lease, servers }) =>
    servers.sorted().reduce((most, { epoch }) => Math.max(most, epoch), Math.max(epochs.gone, lease.token)),
  beginTimeline(context, firstEpoch) {
    raiseEpochs(context, firstEpoch)
    noticeRestore(context)
  },
  violations: ({ outbox, servers }) =>
    servers
      .sorted()
      .filter(({ id, isLive, load }) => !isLive && load === 0 && outbox.lengthOf(id) === 0)
      .map(({ id }) => `${id} is not live, has no work, and has a row`),
}

/** A clock shift does not count as an outage. The lease and a recovery keep their remaining time. */
function shiftClock({ atMs: toMs, state }: ApplyContext, fromMs: number): void {
  const { changes, lease, limits, recovery, servers } = state
  for (const server of servers.sorted()) {
    server.lastConductedMs = toMs
    server.silentSinceMs = undefined
    server.outageGapMs = 0
    server.outageHorizonMs = 0
    server.contact &&= { ...server.contact, heardMs: toMs, excusedMs: 0 }
    if (server.contact?.report !== undefined)
      server.contact = { ...server.contact, report: { ...server.contact.report, clearedMs: toMs } }
    changes.touch(server)
  }

  recovery.shiftClock(fromMs, toMs)

  if (lease.token === 0) return
  lease.untilMs = toMs + Math.min(limits.leaseMsMax, Math.max(0, lease.untilMs - fromMs))
  changes.touch(lease)
}

/** Fences all servers and frees the monitor's lease. Ended auctions stay unchanged; views raise their epoch. */
function raiseEpochs({ atMs, state }: ApplyContext, firstEpoch: number): void {
  const { auctions, changes, epochs, lease, servers } = state
  epochs.gone = firstEpoch
  changes.touch(epochs)
  for (const server of servers.sorted()) {
    server.epoch = firstEpoch
    changes.touch(server)
  }
  for (const auction of auctions.all()) {
    if (auction.hasEnded) continue
    auction.epoch = firstEpoch
    changes.touch(auction)
  }

  if (lease.token === 0) return
  lease.token = Math.max(lease.token, firstEpoch)
  lease.untilMs = Math.min(lease.untilMs, atMs)
  changes.touch(lease)
}
