/**
 * A member's replica process: the member port, the state node and the monitor. They have a process of their own so that
 * a busy server causes no election.
 *
 * The other members are asked first, so a removed member or a copy ends before it has opened its data. If none responds,
 * the member starts anyway, because it can change nothing without a majority.
 *
 * Source: docs/internals/members.md; docs/internals/spec.md MEMBERS1.
 */

import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { type RunningServices, type StartService, startServices } from '../../lib/runtime/services.ts'
import { startMonitor } from '../../monitor/index.ts'
import { hasRoom, openStateNode, type StateNode } from '../../state-cluster/index.ts'
import { openLocalState } from '../backup/downloads.ts'
import { countReassignments, measureMonitor, monitorLeaseMsDefault } from '../process/monitoring.ts'
import { measureNode } from '../process/node-metrics.ts'
import { rareEvents } from '../process/rare-events.ts'
import { curable, ResumingNode } from '../process/resuming-node.ts'
import { createTiming, deadlines, loadDeadlineMs } from '../process/settings.ts'
import { shippingService } from './backup-shipping.ts'
import { catchUp, leaveEarlierAttempt } from './catch-up.ts'
import { handleJoins } from './join-handler.ts'
import { KeyChanger } from './key-change.ts'
import { connectMembers, loopService } from './link.ts'
import { describeOldCopy, nameInRaft, nameMember } from './member-file.ts'
import type { ParentLink } from './parent-link.ts'
import { keepRoster, saveRoster, startPresence } from './presence.ts'
import type { ReplicaSettings } from './replica-messages.ts'
import type { Presence, ReplicaContext, ReplicaParts } from './replica-parts.ts'
import { MemberError } from './settings.ts'
import { SharedRecord } from './shared-record.ts'

const pulseMs = 200
const measureEveryMs = 500
const leaderWaitMs = 3_000

export function startReplica(
  settings: ReplicaSettings,
  parent: ParentLink,
  onFatal: (error: unknown) => void,
): Promise<RunningServices<void>> {
  const clock = systemClock
  const logger = parent.createLogger({ role: 'state' })
  const metrics = createMetrics({ withProcess: false })
  const context = { settings, parent, timing: createTiming(clock, settings), logger, metrics, onFatal }

  return startServices({ clock, logger }, async (start) => {
    const parts = await startState(start, context, await startPresence(start, context))
    await start({ ...deadlines, name: 'member file', start: async () => parts, stop: saveRoster })
    await start(
      loopService('condition', parts, measureEveryMs, async () => parts.condition.measure(parts.node())),
    )
    const keys = new KeyChanger(parts.directory, parts.record)
    await start(loopService('roster', parts, pulseMs, () => keepRoster(parts).then(() => keys.step())))
    await start({
      ...deadlines,
      name: 'catching up',
      startDeadlineMs: loadDeadlineMs,
      start: () => catchUp(parts),
      stop: async () => undefined,
    })
    await startMonitoring(start, parts)
    await start(shippingService(parts))

    handleJoins(parts)
    parts.calls.handle('metrics', async () => Buffer.from(await metrics.text()))
    parts.calls.handle('snapshot', async () => {
      // The backup before an upgrade asks right after the start, when the leader may not have called yet.
      const untilMs = clock.monotonicMs() + leaderWaitMs
      while (parts.node()?.isReady() === false && clock.monotonicMs() < untilMs) await sleep(clock, pulseMs)

      const source = parts.node()?.backupSource
      if (source === undefined) throw new MemberError('disk_full', "this member's disk is full")
      return await openLocalState(source)
    })
  })
}

async function startState(
  start: StartService,
  context: ReplicaContext,
  presence: Presence,
): Promise<ReplicaParts> {
  const { logger, metrics, settings, timing } = context
  const { directory, network, port } = presence
  const { cluster: clusterId, nodeId } = directory.read()
  const self = { name: nameMember(nodeId), nodeId }

  const resuming = await start({
    ...deadlines,
    name: 'state',
    startDeadlineMs: loadDeadlineMs,
    start: () => leaveEarlierAttempt({ ...context, ...presence }).then(() => openNode(context, presence)),
    stop: (opened) => opened.close(),
  })
  measureNode(metrics, () => resuming.node)

  const cluster = await start({
    ...deadlines,
    name: 'link',
    start: () =>
      connectMembers({
        ...context,
        network,
        nodeIds: [nodeId],
        principal: `monitor:${self.name}`,
        instance: `${self.name}.${settings.run}`,
        limits: { proposalTimeoutMs: monitorLeaseMsDefault },
      }),
    stop: (link) => link.close(),
  })
  const { clock } = timing
  const record = await start({
    ...deadlines,
    name: 'shared record',
    start: () => SharedRecord.open({ cluster, readFile: directory.read, clock, logger }),
    stop: (opened) => opened.close(),
  })

  const { dataDir } = settings
  const node = (): StateNode | undefined => resuming.node
  return { ...context, ...presence, self, dataDir, clusterId, node, cluster, record, calls: port, clock }
}

async function openNode(
  context: ReplicaContext,
  { directory, network, port }: Presence,
): Promise<ResumingNode> {
  const { logger, parent, settings, timing } = context
  const { acceptClock, dataDir, hold, opensLedger } = settings
  const { cluster, groupCount, members, nodeId, stage } = directory.read()
  const onRare = rareEvents({ ...context, clock: timing.clock })
  async function explain(error: unknown): Promise<unknown> {
    if (Object(error).code !== 'old_copy') return addAdvice(error, nodeId, dataDir)
    directory.change({ isOldCopy: true })
    await directory.save()
    return describeOldCopy(nodeId, dataDir)
  }

  const open = (_: number, onFatal: (error: Error) => void): Promise<StateNode> =>
    openStateNode({
      dataDir,
      nodeId,
      cluster,
      groupCount,
      listen: nameInRaft(nodeId),
      members: new Map(members.map((one) => [one.nodeId, nameInRaft(one.nodeId)])),
      isJoining: stage === 'joining',
      network: { dial: network.dial('state'), listen: port.listen('state') },
      timing,
      settings: { acceptClock, opensLedger, promotesInPairs: true },
      hold,
      note: (event, facts) => logger[/^(clock|house_time)/.test(event) ? 'warn' : 'info'](event, facts),
      onProgress: (progress) => parent.send({ type: 'progress', progress }),
      onTraces: (...traced) => parent.send({ type: 'traces', traced }),
      onRare,
      onFatal,
    })
  const onFatal = (error: unknown): void => void explain(error).then(context.onFatal, context.onFatal)
  try {
    return await ResumingNode.open({ open, port: 0, dataDir, hasRoom, clock: timing.clock, logger, onFatal })
  } catch (error) {
    throw await explain(error)
  }
}

function addAdvice(error: unknown, nodeId: number, dataDir: string): unknown {
  const { code, message } = Object(error)
  if (!curable.has(code)) return error
  const advice =
    `If other members are running, replace this one: run \`martillo member remove ${nameMember(nodeId)}\` ` +
    `there, move ${dataDir} away, and join again with a new invitation`
  return new MemberError(code, `${message}. ${advice}`, { cause: error })
}

async function startMonitoring(start: StartService, parts: ReplicaParts): Promise<void> {
  const { clock, cluster, metrics, parent, port, self, settings, timing } = parts
  const logger = parts.logger.child({ role: 'monitor' })
  const monitor = await start({
    ...deadlines,
    name: 'monitor',
    start: () =>
      startMonitor({
        cluster,
        timing,
        logger,
        listen: port.listen('monitor'),
        address: nameInRaft(self.nodeId),
        monitorId: `${self.name}.${settings.run}`,
        name: self.name,
        leaseMs: monitorLeaseMsDefault,
        reassigned: countReassignments(metrics),
        failedOver: (failover) => cluster.announce({ failover }),
        fault: (error, where) => logger.error('monitor_failed', { where, error }),
      }),
    stop: (running) => running.stop(),
  })
  measureMonitor(metrics, () => monitor.status())

  const pulse = async (): Promise<void> =>
    parent.send({ type: 'pulse', isActing: monitor.status().isActing, atMs: clock.nowMs() })
  await start(loopService('pulse', parts, pulseMs, pulse))
}
