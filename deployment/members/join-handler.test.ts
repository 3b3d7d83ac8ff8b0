/** The checks of a join, between a real member port and a real guest, without processes. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { systemClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { connectWithKey } from '../../lib/wire/psk.ts'
import { parseAddress } from '../../lib/wire/stream.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import type { GroupId, SubjectId } from '../../protocol/ids.ts'
import { knownFeatures, openSingleNode } from '../../state-cluster/index.ts'
import { freePort, removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { CallClient, encodeJson } from './calls.ts'
import { Directory } from './directory.ts'
import { Greetings } from './greetings.ts'
import { formatInvitation, type JoinRequest, parseInvitation } from './invitation.ts'
import { joinCluster } from './join.ts'
import { handleJoins } from './join-handler.ts'
import { createMemberKey, deriveInvitationKey, nameKey } from './keys.ts'
import type { MemberFile } from './member-file.ts'
import { formatGuest, MemberNetwork } from './network.ts'
import { MemberPort } from './port.ts'
import { concealId, editMember, type Roster, rosterPart, rosterSchema } from './roster.ts'
import { fingerprintTokenKey, sharedKeysPart, sharedKeysSchema } from './shared-keys.ts'
import { SharedRecord, writeParts } from './shared-record.ts'

const clock = systemClock
const timing = { ...systemTiming, timeoutScale: 10 }
const freeAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`

async function openMember(lifeMs = 3_600_000) {
  const folder = temporaryFolder()
  const address = await freeAddress()
  const key = createMemberKey()
  const keyName = nameKey(key)
  const createdAt = clock.nowMs() - 1_000
  const roster: Roster = {
    keys: [key],
    nextNodeId: 2,
    members: [{ nodeId: 1, address, keyName, hasJoined: true }],
    invitations: [
      {
        id: 'one',
        keyName,
        by: 'olga',
        tokenKey: fingerprintTokenKey(undefined),
        createdAt,
        expiresAt: createdAt + lifeMs,
      },
    ],
  }
  const cluster = await openSingleNode({ dataDir: folder, onFatal: () => undefined })
  await writeParts(cluster, 0, { [rosterPart]: roster })

  const own = { stage: 'member', nodeId: 1, cluster: 'c', groupCount: 1, version: 1 } as const
  const file: MemberFile = {
    ...own,
    retiredKeys: [],
    keys: [key],
    nextNodeId: 2,
    members: [{ nodeId: 1, address }],
  }
  const directory = new Directory(
    async () => undefined,
    file,
    () => undefined,
  )
  const openRecord = () =>
    SharedRecord.open({ cluster, readFile: directory.read, clock, logger: silentLogger })
  const record = await openRecord()
  const port = new MemberPort(directory.read, 'run')
  const client = new CallClient()
  const network = new MemberNetwork({ run: 'run', readFile: directory.read, localAddress: address })
  const parts = { directory, network, client, port, timing, version: '9.0.0' }
  const greetings = new Greetings({
    ...parts,
    logger: silentLogger,
    run: 'run',
    address,
    hints: [],
    isServing: () => true,
    condition: { current: { problems: [], votes: true } },
  })
  handleJoins({ ...parts, cluster, record, greetings })
  await port.open(parseAddress(address))
  onTestFinished(async () => {
    client.destroy()
    await Promise.all([port.close(), record.close()])
    await cluster.close()
    removeFolder(folder)
  })

  const invitation = {
    id: 'one',
    cluster: 'c',
    keyName,
    psk: deriveInvitationKey(key, 'one'),
    addresses: [address],
  }
  const guestKey = { identity: formatGuest(keyName, 'one'), psk: invitation.psk }
  const route = {
    pool: 'guest',
    connect: (signal: AbortSignal) => connectWithKey(parseAddress(address), guestKey, signal),
  }
  return {
    cluster,
    invitation,
    openRecord,
    roster: record.part(rosterPart, rosterSchema),
    guestFolder: join(folder, 'guest'),
    join: (at: string) =>
      joinCluster({ dataDir: join(folder, 'guest'), address: at, invitation, fixedKeys: {}, clock }),
    /** Asks without listening for the members' probe. */
    async ask(changes: Partial<JoinRequest>) {
      const request = {
        address: await freeAddress(),
        version: '0.7.0',
        features: knownFeatures,
        fixedKeys: {},
      }
      return await client.call(
        route,
        'join',
        encodeJson({ ...request, ...changes }),
        new AbortController().signal,
      )
    },
  }
}

it('MEMBERS7: an unreachable address and an old release are refused, and spend no invitation', async () => {
  const member = await openMember()
  await expect(member.ask({})).rejects.toThrow(/member-1 cannot reach this machine at 127\.0\.0\.1:\d+/)
  await expect(member.ask({ features: knownFeatures.slice(0, -1) })).rejects.toThrow(
    'release 0.7.0, which is too old for the cluster: install 9.0.0',
  )

  expect(await member.join(await freeAddress())).toMatchObject({ stage: 'joining', nodeId: 2 })
})

it('MEMBERS2: an invitation works again only at the same address, and only until the join is done', async () => {
  const member = await openMember()
  const address = await freeAddress()
  await member.join(address)
  expect(await member.join(address)).toMatchObject({
    nodeId: 2,
    members: [{ nodeId: 1 }, { nodeId: 2, address }],
  })
  await expect(member.join(await freeAddress())).rejects.toMatchObject({ code: 'invitation_used' })

  await member.roster.change((roster) => roster && editMember(roster, 2, { hasJoined: true }))
  await expect(member.join(address)).rejects.toMatchObject({ code: 'invitation_used' })
})

it("MEMBERS2: an invitation ends at its time, and with its operator's access", async () => {
  const late = await openMember(1)
  await expect(late.join(await freeAddress())).rejects.toMatchObject({ code: 'invitation_expired' })
  expect(existsSync(late.guestFolder)).toBe(false)

  const member = await openMember()
  await member.cluster.propose(0 as GroupId, { type: 'revoke_tokens', subject: 'olga' as SubjectId })
  await expect(member.join(await freeAddress())).rejects.toMatchObject({ code: 'invitation_revoked' })
})

it('MEMBERS2: an invitation ends when the token key changes', async () => {
  const member = await openMember()
  const record = await member.openRecord()
  onTestFinished(() => record.close())
  await record.part(sharedKeysPart, sharedKeysSchema).change(() => ({ 'jwt.secret': 'another key' }))
  await expect(member.join(await freeAddress())).rejects.toMatchObject({ code: 'invitation_revoked' })
})

it('MEMBERS7: any mistyped or missing character of an invitation is noticed, and a line break is not one', async () => {
  const { invitation } = await openMember()
  const text = formatInvitation(invitation)
  expect(parseInvitation(`${text.slice(0, 60)}\n ${text.slice(60)}`)).toEqual(invitation)

  for (let at = 0; at < text.length; at++) {
    const mistyped = text.slice(0, at) + (text[at] === 'a' ? 'b' : 'a') + text.slice(at + 1)
    expect(() => parseInvitation(mistyped)).toThrow('mistyped or incomplete')
    expect(() => parseInvitation(text.slice(0, at))).toThrow('mistyped or incomplete')
  }
})

it('MEMBERS4: concurrent changes of the shared record by several members all count', async () => {
  const member = await openMember()
  const records = await Promise.all([1, 2, 3].map(member.openRecord))
  onTestFinished(async () => void (await Promise.all(records.map((record) => record.close()))))
  const parts = records.map((record) => record.part('names', z.array(z.int())))

  await Promise.all(parts.map((part, at) => part.change((names = []) => [...names, at])))

  expect((await parts[0]?.read())?.toSorted()).toEqual([0, 1, 2])
  expect(await member.roster.read()).toMatchObject({ nextNodeId: 2 })
})

it('MEMBERS6: a removal ends the invitations that the removed member could know, and no others', async () => {
  const member = await openMember()
  async function joinAfterRemoval(changes: Partial<Roster['invitations'][number]>): Promise<MemberFile> {
    await member.roster.change((roster) => {
      const invitations = roster?.invitations.map((one) => ({ ...one, ...changes })) ?? []
      return roster && { ...roster, nextNodeId: 3, invitations }
    })
    return await member.join(await freeAddress())
  }

  const revoked = { code: 'invitation_revoked' }
  await expect(joinAfterRemoval({})).rejects.toMatchObject(revoked)
  await expect(joinAfterRemoval({ id: concealId('one'), madeOn: 2 })).rejects.toMatchObject(revoked)
  expect(await joinAfterRemoval({ madeOn: 1 })).toMatchObject({ nodeId: 3 })
})
