/**
 * The joining machine's side of a join. It writes nothing until a member has accepted it.
 *
 *   listen for the members' probe ──► ask each member in turn ──► write member.json
 *
 * The replica process does the rest, so a join that is interrupted after this continues at the next start.
 *
 * Source: docs/internals/spec.md MEMBERS2, MEMBERS7.
 */
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import { connectWithKey, listenWithKeys } from '../../lib/wire/psk.ts'
import { parseAddress } from '../../lib/wire/stream.ts'
import { knownFeatures } from '../../state-cluster/index.ts'
import { listFolder } from '../backup/snapshot.ts'
import { createFolder } from '../backup/streams.ts'
import { readVersion } from '../process/installation.ts'
import { CallClient, type CallError, decodeJson, encodeJson, readBody } from './calls.ts'
import { type Invitation, type JoinRequest, probeIdentity } from './invitation.ts'
import { type MemberFile, memberFile, writeMemberFile } from './member-file.ts'
import { formatGuest } from './network.ts'
import { planListening } from './port.ts'
import { MemberError } from './settings.ts'

const connectTimeoutMs = 3_000
const requestTimeoutMs = 30_000
/** An election, or a member that has not read a new key yet, is over within this many rounds. */
const rounds = 5
const roundPauseMs = 1_000

/** Files that show that a folder belongs to some deployment already. */
const ownedFiles = ['state', 'jwt.secret', 'webhook.key', 'office-settings.json', 'after-sale']

export interface JoinOptions {
  readonly dataDir: string
  readonly address: string
  readonly invitation: Invitation
  readonly fixedKeys: JoinRequest['fixedKeys']
  readonly clock: Clock
}

export const describeOtherData = (dataDir: string): MemberError =>
  new MemberError(
    'foreign_data',
    `${dataDir} holds the data of another server, and a machine can join only with an empty data folder: ` +
      'choose another one with --data, or move this one away',
  )

/** Rejects with MemberError or TransportError. */
export async function joinCluster(options: JoinOptions): Promise<MemberFile> {
  const { address, dataDir, invitation } = options
  if ((await listFolder(dataDir)).some((name) => ownedFiles.includes(name))) throw describeOtherData(dataDir)

  const probed = await listenWithKeys(planListening(address).listen, {
    identify: (identity) => (identity === probeIdentity ? { psk: invitation.psk, caller: true } : undefined),
    accept: (socket) => socket.resume(),
  })
  const client = new CallClient()
  try {
    const file = await askMembers(client, options)
    await createFolder(dataDir)
    await writeMemberFile(dataDir, file)
    return file
  } finally {
    client.destroy()
    await probed.close()
  }
}

async function askMembers(client: CallClient, options: JoinOptions): Promise<MemberFile> {
  const reasons = new Map<string, string>()
  for (let round = 0; round < rounds; round++) {
    if (round > 0) await sleep(options.clock, roundPauseMs)
    for (const member of options.invitation.addresses) {
      try {
        return await askMember(client, member, options)
      } catch (error) {
        const { code = '', message } = error as CallError
        if (/^(invitation|member)_/.test(code)) throw new MemberError(code, message)
        reasons.set(member, message)
      }
    }
  }
  throw new MemberError(
    'members_unreachable',
    `no member accepted this machine (${[...reasons.values()].join('; ')}): check that a majority of the ` +
      'members is running, and that this machine can reach their member ports',
  )
}

async function askMember(client: CallClient, member: string, options: JoinOptions): Promise<MemberFile> {
  const { address, fixedKeys, invitation } = options
  const key = { identity: formatGuest(invitation.keyName, invitation.id), psk: invitation.psk }
  const route = {
    pool: member,
    connect: () => connectWithKey(parseAddress(member), key, AbortSignal.timeout(connectTimeoutMs)),
  }
  const request: JoinRequest = { address, version: readVersion(), features: [...knownFeatures], fixedKeys }

  const response = await client.call(
    route,
    'join',
    encodeJson(request),
    AbortSignal.timeout(requestTimeoutMs),
  )
  return memberFile.parse(decodeJson(await readBody(response)))
}
