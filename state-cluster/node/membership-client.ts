/**
 * Changes the members of a running cluster, group by group.
 *
 * It retries each group's leader until the membership is as requested, because leaders change and responses
 * get lost.
 *
 *   join      add the node and wait until it votes     leave     remove the node
 *   replace   do both in one joint change              rebuild   leave ─► empty folder ─► add with that folder
 *
 * Temporary failures are retried until the timeout. A permanent refusal fails with the leader's reason, and
 * earlier changes stay in effect. Every call is safe to repeat and continues where the last one stopped.
 *
 * Source: docs/internals/spec.md MEMBER1 to MEMBER6, REBUILD1.
 */

import { sleep } from '../../lib/runtime/clock.ts'
import type { Address } from '../../lib/wire/stream.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { ClusterError } from '../cluster.ts'
import type { RemoteCluster } from '../link/client/remote.ts'
import type { MemberRow } from '../link/member-wire.ts'
import type { Sender } from '../machine/index.ts'
import { isRetryable, type MemberChange } from '../replica/membership.ts'
import type { DataFolder } from '../storage/data-folder.ts'
import { newIncarnation } from '../storage/meta.ts'
import { rebuildFolder } from './rebuild.ts'

/** The cluster refused the change, or did not complete it in time. */
export class MembershipError extends Error {
  readonly code = 'membership_refused'
  readonly retryable = false
}

export type MembersByGroup = readonly { readonly groupId: GroupId; readonly members: readonly MemberRow[] }[]

export interface NewMember {
  readonly nodeId: number
  readonly address: Address
  /** The id of the joining data folder. Default: that of the node connected under `nodeId`. */
  readonly incarnation?: string
  /** The voter to remove when this node is promoted. */
  readonly replaces?: number
}

export interface LostMember {
  readonly nodeId: number
  /** Default: the node's previous address. */
  readonly address?: Address
  readonly dataDir: string
  /** Default: the real folder at `dataDir`. */
  readonly folder?: DataFolder
}

const pollMs = 200
/** The default timeout of a change. A new member may have a lot to catch up on. */
const changeMsMaxDefault = 120_000
/** The timeout for listing the members, long enough for several elections. */
const lookMsMax = 20_000
/** How long to retry when voters are unreachable. A busy machine can look silent for a moment. */
const silenceMsMax = 3_000

type AskedCluster = Pick<RemoteCluster, 'clusterId' | 'groups' | 'members' | 'changeMembers'>

export interface MembershipClientOptions {
  readonly cluster: AskedCluster
  readonly timing: Pick<Timing, 'clock' | 'randomBytes'>
  readonly say: (text: string) => void
  /** The requester, for the audit log. Default: the principal of the link. */
  readonly by?: Sender | undefined
  /** The timeout of each change. */
  readonly patienceMs?: number
}

export class MembershipClient {
  readonly #cluster: AskedCluster
  readonly #timing: MembershipClientOptions['timing']
  readonly #say: (text: string) => void
  readonly #by: Sender | undefined
  readonly #changeMsMax: number
  /** Why the last request failed. */
  #lastReason = ''
  /** Since when every change was refused because voters are silent. */
  #silentSinceMs: number | undefined

  constructor({ by, cluster, timing, say, patienceMs = changeMsMaxDefault }: MembershipClientOptions) {
    this.#by = by
    this.#cluster = cluster
    this.#timing = timing
    this.#say = say
    this.#changeMsMax = patienceMs
  }

  /**
   * Lists each group's members as its leader knows them. Rejects with MembershipError if no leader responds.
   */
  async members(): Promise<MembersByGroup> {
    return await Promise.all(
      this.#cluster.groups.map(async (groupId) => {
        let members: readonly MemberRow[] = []
        const look = async (): Promise<boolean> => {
          members = await this.#cluster.members(groupId)
          return true
        }
        await this.#until(`the leader of group ${groupId} reports its members`, look, lookMsMax)
        return { groupId, members }
      }),
    )
  }

  /** Resolves when the node votes in every group, and the one that it replaces no longer does. */
  async join(member: NewMember): Promise<void> {
    const { nodeId, replaces } = member
    for (const groupId of this.#cluster.groups) {
      let said = false
      await this.#until(`node ${nodeId} votes in group ${groupId}`, async () => {
        const role = await this.#roleOrAdd(groupId, member)
        if (role === 'learner' && !said) {
          this.#say(`node ${nodeId} is a learner in group ${groupId}`)
          said = true
        }
        return role === 'voter' && (replaces === undefined || !(await this.#isMember(groupId, replaces)))
      })
      this.#say(`node ${nodeId} votes in group ${groupId}`)
    }
  }

  /** Resolves when the node is a member of every group, at least as a learner. */
  async add(member: NewMember): Promise<void> {
    for (const groupId of this.#cluster.groups) {
      await this.#until(
        `node ${member.nodeId} is a member of group ${groupId}`,
        async () => (await this.#roleOrAdd(groupId, member)) !== undefined,
      )
    }
  }

  /** Resolves when the node is a member of no group. */
  async leave(nodeId: number): Promise<void> {
    for (const groupId of this.#cluster.groups) {
      await this.#until(`node ${nodeId} has left group ${groupId}`, async () => {
        const members = await this.#cluster.members(groupId)
        if (!members.some((member) => member.nodeId === nodeId)) return true
        await this.#change(groupId, { type: 'remove', nodeId })
        return false
      })
      this.#say(`node ${nodeId} has left group ${groupId}`)
    }
  }

  /**
   * Gives the node an empty folder and adds it again. Returns the old folder's new path, if there was one.
   * Rejects with MembershipError, StoreError or ClusterError.
   */
  async rebuild({ nodeId, address, dataDir, folder }: LostMember): Promise<string | undefined> {
    const { clusterId, groups } = this.#cluster
    const place = address ?? (await this.#formerAddressOf(nodeId))
    return await rebuildFolder({
      dataDir,
      ...(folder && { folder }),
      nodeId,
      clusterId,
      groupCount: groups.length,
      nowMs: this.#timing.clock.nowMs(),
      incarnation: newIncarnation(this.#timing.randomBytes),
      leave: () => this.leave(nodeId),
      join: (incarnation) => this.add({ nodeId, address: place, incarnation }),
    })
  }

  async #formerAddressOf(nodeId: number): Promise<Address> {
    for (const { members } of await this.members()) {
      const found = members.find((member) => member.nodeId === nodeId && member.address.port > 0)
      if (found !== undefined) return found.address
    }
    throw new MembershipError(`node ${nodeId} is not a member: give its address, --at host:port`)
  }

  async #isMember(groupId: GroupId, nodeId: number): Promise<boolean> {
    return (await this.#cluster.members(groupId)).some((member) => member.nodeId === nodeId)
  }

  /** Returns the node's role in the group. If it is not a member, requests that it be added. */
  async #roleOrAdd(groupId: GroupId, member: NewMember): Promise<MemberRow['role'] | undefined> {
    const found = (await this.#cluster.members(groupId)).find(({ nodeId }) => nodeId === member.nodeId)
    if (found !== undefined) return found.role
    const { address, ...named } = member
    await this.#change(groupId, { type: 'add', ...address, ...named })
    return undefined
  }

  /** Requests a change. Temporary refusals are left to the next attempt. */
  async #change(groupId: GroupId, change: MemberChange): Promise<void> {
    const asked = this.#by === undefined ? change : { ...change, by: this.#by }
    const outcome = await this.#cluster.changeMembers(groupId, asked)
    this.#lastReason = outcome.ok ? '' : outcome.reason
    // The node was removed by an earlier request that completed since the last check.
    const hasLeft = !outcome.ok && outcome.code === 'not_member' && change.type === 'remove'
    if (outcome.ok || hasLeft || isRetryable(outcome.code)) {
      this.#silentSinceMs = undefined
      return
    }
    const nowMs = this.#timing.clock.monotonicMs()
    this.#silentSinceMs ??= nowMs
    const isSilence = outcome.code === 'unreachable' || outcome.code === 'no_successor'
    if (isSilence && nowMs < this.#silentSinceMs + silenceMsMax) return
    throw new MembershipError(`refused: ${outcome.reason}`)
  }

  async #until(what: string, isSo: () => Promise<boolean>, msMax = this.#changeMsMax): Promise<void> {
    const endMs = this.#timing.clock.monotonicMs() + msMax
    while (!(await this.#asked(isSo))) {
      if (this.#timing.clock.monotonicMs() > endMs) {
        const why =
          this.#lastReason === '' ? 'is it running, and can it reach the other nodes?' : this.#lastReason
        throw new MembershipError(`timed out waiting until ${what}: ${why}`)
      }
      await sleep(this.#timing.clock, pollMs)
    }
  }

  /** Runs the check. A retryable error, such as a missing leader, counts as false. */
  async #asked(isSo: () => Promise<boolean>): Promise<boolean> {
    try {
      return await isSo()
    } catch (error) {
      if (!(error instanceof ClusterError) || !error.retryable) throw error
      this.#lastReason = error.message
      return false
    }
  }
}
