/**
 * A member's side of a join: it checks the guest, and only then spends the invitation and hands over the keys.
 *
 * Until the new member has caught up, the same invitation works again at the same address, and gives the same name.
 *
 * Source: docs/internals/spec.md MEMBERS2, MEMBERS7.
 */
import { z } from 'zod'
import { oldestPeer } from '../../lib/wire/oldest-peer.ts'
import { connectWithKey } from '../../lib/wire/psk.ts'
import { parseAddress } from '../../lib/wire/stream.ts'
import { scaleTimeout, type Timing } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, type RevokedTokens, reads } from '../../state-cluster/index.ts'
import type { CallClient } from './calls.ts'
import { CallError, decodeJson, encodeJson, readBody } from './calls.ts'
import type { Directory } from './directory.ts'
import { describeUnreachable, type Greetings } from './greetings.ts'
import { type JoinRequest, joinRequest, probeIdentity } from './invitation.ts'
import { deriveInvitationKey, nameKey } from './keys.ts'
import { type MemberFile, nameMember } from './member-file.ts'
import type { GuestCaller, MemberNetwork } from './network.ts'
import type { MemberPort } from './port.ts'
import { concealId, findNewestKey, isKeyExposed, type Roster, rosterPart, rosterSchema } from './roster.ts'
import { findOtherKey, fingerprintTokenKey, sharedKeysPart, sharedKeysSchema } from './shared-keys.ts'
import type { SharedRecord } from './shared-record.ts'

/** Members of one cluster: five that vote, and two replacements. A further machine cannot join. */
const membersMax = 7
const probeTimeoutMs = 2_000
const newInvitation = 'run `martillo member invite` on a member for a new one'

const probe = z.object({ address: z.string(), keyName: z.string(), invitationId: z.string() })

type Invited = Roster['invitations'][number]

export interface JoinHandlerParts {
  readonly cluster: Cluster
  readonly record: SharedRecord
  readonly directory: Directory
  readonly greetings: Greetings
  readonly network: MemberNetwork
  readonly client: CallClient
  readonly port: MemberPort
  readonly timing: Timing
  readonly version: string
}

export function handleJoins(parts: JoinHandlerParts): void {
  parts.port.handle('probe', async (body) => await probeGuest(parts, probe.parse(decodeJson(body))))
  parts.port.onGuest = async (body, guest) =>
    encodeJson(await admit(parts, guest, joinRequest.parse(decodeJson(body))))
}

async function admit(parts: JoinHandlerParts, guest: GuestCaller, request: JoinRequest): Promise<MemberFile> {
  const { cluster, directory, record, timing } = parts
  const roster = record.part(rosterPart, rosterSchema)
  await record.refresh()
  const house = await cluster.read(reads.house, { groupId: 0 as GroupId })
  const tokenKey = fingerprintTokenKey(record.part(sharedKeysPart, sharedKeysSchema).value)
  const claim = (before: Roster | undefined): Roster =>
    claimInvitation(before as Roster, guest, request.address, {
      ...house,
      tokenKey,
      nowMs: timing.clock.nowMs(),
    })

  // A guest with a bad invitation learns nothing else, and cannot make the members connect anywhere.
  claim(roster.value)
  checkGuest(parts, request, house.features)
  await probeFromAll(parts, guest, request.address)

  const after = (await roster.change(claim)) as Roster
  directory.follow(roster.value as Roster, record.version)
  await directory.save()

  const nodeId = findInvitation(after, guest)?.nodeId as number
  return { ...directory.read(), stage: 'joining', nodeId, invitationId: guest.invitationId, retiredKeys: [] }
}

/** Returns the roster with the guest as a member. Throws CallError. */
export function claimInvitation(
  roster: Roster,
  guest: Omit<GuestCaller, 'kind'>,
  address: string,
  {
    nowMs,
    revoked,
    tokenKey,
  }: { readonly nowMs: number; readonly revoked: RevokedTokens; readonly tokenKey: string },
): Roster {
  const invitation = findInvitation(roster, guest)
  const claimant = roster.members.find(({ nodeId }) => nodeId === invitation?.nodeId)
  const isRepeat = claimant?.hasJoined === false && claimant.address === address
  if (invitation?.nodeId !== undefined && !isRepeat)
    throw new CallError(
      'invitation_used',
      `the invitation was already used, by ${nameMember(invitation.nodeId)}: ${newInvitation}`,
    )
  if (invitation === undefined || invitation.expiresAt <= nowMs)
    throw new CallError('invitation_expired', `the invitation has expired: ${newInvitation}`)
  if (invitation.tokenKey !== tokenKey || hasLostAccess(invitation, revoked))
    throw new CallError(
      'invitation_revoked',
      `the operator who made the invitation has been signed out since: ${newInvitation}`,
    )
  if (isKnownToRemoved(invitation, roster))
    throw new CallError(
      'invitation_revoked',
      `a member that knew the invitation has been removed: ${newInvitation}`,
    )
  if (isRepeat) return roster

  if (roster.members.length >= membersMax)
    throw new CallError('member_limit', `the cluster has ${membersMax} members already: remove one first`)
  const nodeId = roster.nextNodeId
  const member = { nodeId, address, keyName: nameKey(findNewestKey(roster)), hasJoined: false }
  return {
    ...roster,
    nextNodeId: nodeId + 1,
    members: [...roster.members, member],
    invitations: roster.invitations.map((one) => (one === invitation ? { ...one, nodeId } : one)),
  }
}

function findInvitation(
  roster: Roster,
  { invitationId, keyName }: Omit<GuestCaller, 'kind'>,
): Invited | undefined {
  const ids = [concealId(invitationId), invitationId]
  return roster.invitations.find((one) => ids.includes(one.id) && one.keyName === keyName)
}

/** Only its maker has seen an invitation, but any holder of the key can compute one that release 0.7.0 made. */
function isKnownToRemoved({ keyName, madeOn }: Invited, roster: Roster): boolean {
  if (madeOn !== undefined) return !roster.members.some(({ nodeId }) => nodeId === madeOn)
  return isKeyExposed(roster) || keyName !== nameKey(findNewestKey(roster))
}

function hasLostAccess({ by, createdAt }: Invited, revoked: RevokedTokens): boolean {
  const { allUntilMs, signOuts = [], subjects } = revoked
  return (
    allUntilMs >= createdAt ||
    subjects.some(([subject, untilMs]) => subject === by && untilMs >= createdAt) ||
    signOuts.some(({ atMs, subject = by }) => subject === by && atMs >= createdAt)
  )
}

function checkGuest(
  { record, version }: JoinHandlerParts,
  request: JoinRequest,
  features: readonly number[],
): void {
  if ([oldestPeer.feature, ...features].some((feature) => !request.features.includes(feature)))
    throw new CallError(
      'member_too_old',
      `this machine runs release ${request.version}, which is too old for the cluster: install ${version} here`,
    )

  const other = findOtherKey(record.part(sharedKeysPart, sharedKeysSchema).value, request.fixedKeys)
  if (other !== undefined)
    throw new CallError(
      'member_other_key',
      `${other} on this machine is not the cluster's key: unset it, because the key comes with the join`,
    )
}

/** Every member that is up must reach the guest. */
async function probeFromAll(parts: JoinHandlerParts, guest: GuestCaller, address: string): Promise<void> {
  const { client, greetings, network, timing } = parts
  const body = encodeJson({ ...guest, address })
  const ask = async ({ nodeId }: { readonly nodeId: number }): Promise<void> => {
    const signal = AbortSignal.timeout(scaleTimeout(timing, 2 * probeTimeoutMs))
    try {
      await readBody(await client.call(network.route({ nodeId }), 'probe', body, signal))
    } catch (error) {
      // A member that has just gone down says nothing about the guest.
      if ((error as CallError).code === 'member_unreachable') throw error
    }
  }
  const members = greetings.list().filter(({ isUp }) => isUp)
  await Promise.all(members.map(ask))
}

async function probeGuest(
  { directory, timing }: JoinHandlerParts,
  { address, invitationId, keyName }: z.infer<typeof probe>,
): Promise<Uint8Array> {
  const { keys, nodeId, retiredKeys } = directory.read()
  const key = [...keys, ...retiredKeys].find((one) => nameKey(one) === keyName)
  if (key === undefined) throw new CallError('unavailable', "this member lacks the invitation's key")

  try {
    const psk = deriveInvitationKey(key, invitationId)
    const signal = AbortSignal.timeout(scaleTimeout(timing, probeTimeoutMs))
    const socket = await connectWithKey(parseAddress(address), { identity: probeIdentity, psk }, signal)
    socket.destroy()
    return new Uint8Array()
  } catch (cause) {
    throw new CallError('member_unreachable', describeUnreachable(nameMember(nodeId), address), { cause })
  }
}
