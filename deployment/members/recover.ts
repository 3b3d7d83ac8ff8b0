/**
 * `martillo member recover` turns the last surviving member's folder into a single server's.
 *
 * The data gets a new cluster id, so the lost members are refused if they return. Like a restore, it also marks them
 * as replaced in the continuous backup at its next start.
 *
 * Source: docs/internals/spec.md MEMBERS8.
 */
import { randomBytes } from 'node:crypto'
import { systemClock } from '../../lib/runtime/clock.ts'
import { type Recovered, recoverFolder } from '../../state-cluster/index.ts'
import { describeRestored, writeDrillRecord } from '../backup/drill-record.ts'
import { describeRemoval, leaveAlone, nameMember, readMemberFile, writeMemberFile } from './member-file.ts'
import { listRunning } from './probe.ts'
import { MemberError } from './settings.ts'

interface RecoveredMember extends Pick<Recovered, 'overdueLots'> {
  /** The names of the members that are left behind. */
  readonly lost: readonly string[]
}

/** Rejects with MemberError or StoreError. */
export async function recoverMember(dataDir: string, isLossAccepted: boolean): Promise<RecoveredMember> {
  const file = await readMemberFile(dataDir)
  if (file === undefined || file.stage === 'alone' || file.stage === 'joining')
    throw new MemberError('foreign_data', `${dataDir} is not the data folder of a member that has joined`)
  if (file.stage === 'removed') throw describeRemoval(file.nodeId, dataDir)

  const running = await listRunning(file)
  if (running.length > 0)
    throw new MemberError(
      'member_running',
      `${running.join(' and ')} still responded. Recover only after the majority is lost for good, and stop ` +
        'all members that are left first',
    )
  if (!isLossAccepted)
    throw new MemberError(
      'loss_not_accepted',
      'the last bids and pictures may have reached only the other members, and would be lost even if they ' +
        'were acknowledged: give --accept-loss if those machines are gone for good',
    )

  const cluster = randomBytes(16).toString('hex')
  const { overdueLots } = await recoverFolder({ dataDir, clusterId: cluster, nowMs: systemClock.nowMs() })
  await writeDrillRecord(dataDir, describeRestored(file.cluster, 'live'))
  await writeMemberFile(dataDir, { ...leaveAlone(file), cluster })
  const lost = file.members
    .filter(({ nodeId }) => nodeId !== file.nodeId)
    .map(({ nodeId }) => nameMember(nodeId))
  return { lost, overdueLots }
}
