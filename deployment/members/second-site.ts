/**
 * Keeps visitors from a first member that booted without its data disk, and so founded a new, empty cluster.
 *
 * Its real cluster goes on calling it, but it has no key to tell those calls from a stranger's. So the calls always
 * raise an alarm, and take it out of service only while there is nothing that it could serve.
 *
 * Source: docs/internals/spec.md MEMBERS22.
 */
import type { StartService } from '../../lib/runtime/services.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'
import { loopService } from './link.ts'
import type { RunningMember } from './running-member.ts'

const lookEveryMs = 500

/** Resolves with a function that says whether this member should take no visitors. */
export async function watchForSecondSite(start: StartService, member: RunningMember): Promise<() => boolean> {
  let wasCalled = false
  let isSecondSite = false

  async function look(): Promise<void> {
    const self = member.list().find(({ name }) => name === member.name)
    const isCalled = self?.condition?.problems.includes('foreign_calls') === true
    if (isCalled && !wasCalled)
      member.parts.logger.error('member_called_by_other_cluster', {
        remedy:
          "another cluster expects one of its members at this address. If this machine's data disk is not mounted, " +
          'stop Martillo, mount the disk, and start again',
      })
    wasCalled = isCalled

    const { members, wasFoundedEmpty = false } = member.file
    isSecondSite = isCalled && wasFoundedEmpty && members.length === 1 && (await holdsNothing(member.cluster))
  }

  await start(loopService('second site', member.parts, lookEveryMs, look))
  return () => isSecondSite
}

async function holdsNothing(cluster: Cluster): Promise<boolean> {
  const lists = await Promise.all([
    cluster.read(reads.auctions, { limit: 1 }).then(({ auctions }) => auctions),
    cluster.read(reads.searchPeople, { query: '', limit: 1 }).then(({ people }) => people),
    cluster.read(reads.invitedStaff, {}),
    ...cluster.groups.flatMap((groupId) => [
      cluster.read(reads.sales, { groupId, limit: 1 }).then(({ sales }) => sales),
      cluster.read(reads.markets, { groupId }),
    ]),
  ])
  return lists.every(({ length }) => length === 0)
}
