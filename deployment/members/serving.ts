/** Ties a member's running server to the cluster: its heartbeats, its address for clients, and its farewell at a removal. */
import { sleep } from '../../lib/runtime/clock.ts'
import type { Service } from '../../lib/runtime/services.ts'
import { scaleTimeout } from '../../lib/wire/timing.ts'
import { type Heartbeats, startHeartbeats } from '../../monitor/index.ts'
import type { GroupId, ServerId } from '../../protocol/ids.ts'
import type { RunningServer } from '../../server/index.ts'
import { reads } from '../../state-cluster/index.ts'
import { deadlines } from '../process/settings.ts'
import { nameInRaft } from './member-file.ts'
import type { RunningMember } from './running-member.ts'

/** Asks a member that is being removed to hand over its bidders and lots, so that its end is no outage. */
export const leaveHandler = 'member.leave'
const releaseWaitMs = 3_000
const pollMs = 50

/** Connects a running server to the monitors of all members. Call `leave` before the server drains, and `close` after. */
export function reportToMonitors(
  member: RunningMember,
  server: Pick<RunningServer, 'drain' | 'load'>,
): Pick<Heartbeats, 'close' | 'leave'> {
  const { instance, logger, network, timing } = member.parts
  const all = new Map<number, Heartbeats>()
  const shared = { serverId: member.name as ServerId, instance, dial: network.dial('monitor'), timing }

  function follow(): void {
    const nodeIds = member.file.members.map(({ nodeId }) => nodeId)
    for (const [nodeId, heartbeats] of all) {
      if (nodeIds.includes(nodeId)) continue
      heartbeats.close()
      all.delete(nodeId)
    }
    for (const nodeId of nodeIds.filter((one) => !all.has(one)))
      all.set(nodeId, startHeartbeats({ ...shared, monitors: [nameInRaft(nodeId)], load: server.load }))
  }
  follow()
  const endFollowing = member.onChange(follow)

  function leave(): void {
    endFollowing()
    for (const heartbeats of all.values()) heartbeats.leave()
  }

  // The drain itself is not awaited, because it waits for requests, and the removal may be one of them.
  member.handle(leaveHandler, async () => {
    leave()
    server.drain().catch((error: unknown) => logger.error('member_job_failed', { job: 'drain', error }))
    await untilReleased(member)
    return new Uint8Array()
  })

  return {
    leave,
    close() {
      for (const heartbeats of all.values()) heartbeats.close()
    },
  }
}

async function untilReleased({ cluster, name, parts: { timing } }: RunningMember): Promise<void> {
  const untilMs = timing.clock.monotonicMs() + scaleTimeout(timing, releaseWaitMs)
  const isListed = async (groupId: GroupId): Promise<boolean> =>
    (await cluster.read(reads.owners, { groupId })).servers.some(({ serverId }) => serverId === name)

  for (const groupId of cluster.groups)
    while (timing.clock.monotonicMs() < untilMs && (await isListed(groupId)))
      await sleep(timing.clock, pollMs)
}

/** Tells the other members that this one serves clients at a URL, until it stops. */
export function servingService(
  { parts: { child } }: RunningMember,
  readUrl: () => string | undefined,
): Service<void> {
  return {
    ...deadlines,
    name: 'serving',
    start: async () => child.serve(() => ({ url: readUrl() })),
    stop: async () => child.serve(() => undefined),
  }
}
