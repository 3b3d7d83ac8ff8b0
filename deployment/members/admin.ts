/** What operators do with members: list, invite and remove. Source: docs/internals/spec.md MEMBERS2, MEMBERS6. */

import { randomBytes } from 'node:crypto'
import type { Drill } from '../../lib/runtime/drill.ts'
import { parseAddress } from '../../lib/wire/stream.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import type { InvitationBody, MemberBody, MembersBody } from '../../protocol/operating/members.ts'
import { type MemberAdmin, MemberRefusal } from '../../server/index.ts'
import { compact, MembershipError, type Survey } from '../../state-cluster/index.ts'
import { countSpare, judgeMembers } from './health.ts'
import { formatInvitation } from './invitation.ts'
import { listAwaited } from './key-change.ts'
import { deriveInvitationKey, nameKey } from './keys.ts'
import { changeRaftMembers } from './link.ts'
import type { KnownMember } from './member.ts'
import { nameMember, nameMembersIn, parseMemberName, wasRemoved } from './member-file.ts'
import { concealId, dropMember, findNewestKey, type Roster, rosterPart, rosterSchema } from './roster.ts'
import type { RunningMember } from './running-member.ts'
import { leaveHandler } from './serving.ts'
import { fingerprintTokenKey, sharedKeysPart, sharedKeysSchema } from './shared-keys.ts'
import type { SharedSettings } from './shared-settings.ts'

const ttlSecondsDefault = 3_600
/** Invitations that the members remember. A further one ends the oldest. */
const invitationsMax = 50

interface InvitationTerms {
  /** False where operators may not download a backup, because a new member gets even more. */
  readonly mayInvite: boolean
  readonly drill: Drill | undefined
  /** The public name, if the members obtain their own certificates. */
  readonly domain: string | undefined
}

export function administerMembers(
  member: RunningMember,
  settings: SharedSettings,
  { domain, drill, mayInvite }: InvitationTerms,
): MemberAdmin {
  return {
    list: () => listMembers(member, settings),
    async invite(by, ttlSeconds = ttlSecondsDefault) {
      if (drill?.isOn === true)
        throw new MemberRefusal(
          'this member is in drill mode, but a new one would send and charge: end drill mode first',
        )
      if (!mayInvite)
        throw new MemberRefusal(
          'a new member gets all data, and MARTILLO_BACKUP_DOWNLOADS is off: invite through a member that has it on',
        )

      // The new member must find the settings that it inherits.
      await settings.publish()
      const made = await invite(member, by, ttlSeconds, domain)
      const inCommand = domain === undefined ? [] : ['MARTILLO_DOMAIN', 'MARTILLO_PUBLIC_URL']
      return { ...made, settings: settings.listNeeded().filter((name) => !inCommand.includes(name)) }
    },
    remove: (name, by) => remove(member, settings, name, by),
  }
}

async function listMembers(member: RunningMember, settings: SharedSettings): Promise<MembersBody> {
  const survey = await member.cluster.survey()
  const roster = member.share(rosterPart, rosterSchema).value
  // The roster may be a moment ahead of the replica process's list.
  const isListed = ({ nodeId }: KnownMember): boolean =>
    roster === undefined || !wasRemoved({ ...member.file, ...roster }, nodeId)
  const awaited = roster && listAwaited(roster)

  return compact({
    isMember: true,
    self: member.name,
    ...describeMembers(member.list().filter(isListed), survey, settings),
    keyAwaits: awaited?.map(nameMember),
  })
}

export function describeMembers(
  known: readonly KnownMember[],
  { groupCount, reports }: Survey,
  settings?: SharedSettings,
): Pick<MembersBody, 'canLose' | 'members'> {
  // Only a group's leader reports its members.
  const leaders = Array.from({ length: groupCount }, (_, group) =>
    [...reports]
      .flatMap(([nodeId, { groups }]) => (groups[group]?.members ? [{ nodeId, ...groups[group] }] : []))
      .sort((a, b) => b.term - a.term)
      .at(0),
  )
  const votersByGroup = leaders.map((leader) => leader?.members?.filter(({ role }) => role === 'voter') ?? [])

  // A replica that misses the survey may not have said so in a greeting yet.
  const surveyed = known.map((one) => {
    const { problems = [], votes = true } = one.condition ?? {}
    if (reports.has(one.nodeId) || problems.includes('disk_full')) return one
    return { ...one, condition: { votes, problems: [...new Set([...problems, 'replica_stopped'])] } }
  })
  const judged = judgeMembers(surveyed, settings)

  const members = judged.map((one): MemberBody => {
    const { address, hasOtherKey, health, name, nodeId, problems, url, version } = one
    const responds = hasOtherKey || (one.isUp && reports.has(nodeId))
    return compact({
      name,
      address,
      url,
      state: responds ? (one.isServing ? 'up' : 'starting') : 'down',
      health,
      problems,
      votes: votersByGroup.every((voters) => voters.some((voter) => voter.nodeId === nodeId)),
      isLeader: leaders[0]?.nodeId === nodeId,
      version,
      downSince: hasOtherKey ? undefined : one.downSince,
    })
  })

  const spares = votersByGroup.map((voters) =>
    countSpare(voters.map(({ nodeId }) => judged.find((one) => one.nodeId === nodeId))),
  )
  return { canLose: Math.min(...spares), members }
}

async function invite(
  member: RunningMember,
  by: SubjectId,
  ttlSeconds: number,
  domain: string | undefined,
): Promise<Omit<InvitationBody, 'settings'>> {
  const id = randomBytes(16).toString('base64url')
  const createdAt = member.parts.timing.clock.nowMs()
  const expiresAt = createdAt + ttlSeconds * 1_000
  const tokenKey = fingerprintTokenKey(await member.share(sharedKeysPart, sharedKeysSchema).read())
  const roster = await member.share(rosterPart, rosterSchema).change((before) => {
    const known = before as Roster
    const invitation = {
      id: concealId(id),
      madeOn: member.nodeId,
      keyName: nameKey(findNewestKey(known)),
      by,
      tokenKey,
      createdAt,
      expiresAt,
    }
    const others = known.invitations.filter((one) => one.id !== invitation.id)
    return { ...known, invitations: [...others, invitation].slice(-invitationsMax) }
  })

  const key = findNewestKey(roster as Roster)
  const self = member.list().filter(({ name }) => name === member.name)
  const others = member.list().filter(({ isUp, name }) => isUp && name !== member.name)
  const addresses = [...self, ...others].map(({ address }) => address)
  const psk = deriveInvitationKey(key, id)
  const invitation = formatInvitation({
    id,
    cluster: member.file.cluster,
    keyName: nameKey(key),
    psk,
    addresses,
  })

  const { port } = parseAddress(addresses[0] as string)
  const names = domain === undefined ? '' : ` --domain ${domain} --member-domain OWN_NAME`
  return {
    invitation,
    expiresAt,
    command: `martillo start${names} --member-address HOST:${port} --join ${invitation}`,
  }
}

/** Raft goes first, because it may refuse. If the roster is not changed after that, repeating the request changes it. */
async function remove(
  member: RunningMember,
  settings: SharedSettings,
  name: string,
  subject: SubjectId,
): Promise<MembersBody> {
  const part = member.share(rosterPart, rosterSchema)
  const roster = (await part.read()) as Roster
  const nodeId = parseMemberName(name)
  if (nodeId === undefined || nodeId >= roster.nextNodeId) {
    const names = roster.members.map((one) => nameMember(one.nodeId)).join(', ')
    throw new MemberRefusal(`there is no member of that name: the members are ${names}`, 'not_found')
  }

  const asked = { file: member.file, by: { subject } }
  await changeRaftMembers(member.parts, asked, (client) => client.leave(nodeId)).catch((error: unknown) => {
    if (!(error instanceof MembershipError)) throw error
    const reason = nameMembersIn(error.message.replace(/^refused: /, ''))
    throw new MemberRefusal(`${name} was not removed, because the cluster must keep a majority: ${reason}`)
  })

  // The removal goes on without this if the member is down.
  const isServing = member.list().some((one) => one.name === name && one.isServing)
  if (isServing) await member.call(name, leaveHandler, new Uint8Array()).catch(() => undefined)

  // A member that removes itself is disconnected soon after the roster has changed.
  const { canLose } = await listMembers(member, settings)
  await part.change((before) => before && dropMember(before, nodeId))
  return { ...(await listMembers(member, settings)), canLose }
}
