/** Makes a member known to the others, and keeps its `member.json`, its entry in the roster and its main process current. */

import { isDeepStrictEqual } from 'node:util'
import type { StartService } from '../../lib/runtime/services.ts'
import { scaleTimeout } from '../../lib/wire/timing.ts'
import { readVersion } from '../process/installation.ts'
import { deadlines } from '../process/settings.ts'
import { CallClient } from './calls.ts'
import { OwnCondition } from './condition.ts'
import { Directory } from './directory.ts'
import { Greetings } from './greetings.ts'
import { loopService } from './link.ts'
import {
  describeRemoval,
  type MemberFile,
  readMemberFile,
  wasRemoved,
  writeMemberFile,
} from './member-file.ts'
import { MemberNetwork } from './network.ts'
import { MemberPort, planListening } from './port.ts'
import type { FromReplica } from './replica-messages.ts'
import type { Presence, ReplicaContext, ReplicaParts } from './replica-parts.ts'
import { editMember, type Roster, rosterPart, rosterSchema } from './roster.ts'
import type { MemberError } from './settings.ts'

const greetEveryMs = 1_000
/** A main process that is silent for this long no longer counts as serving. */
const parentSilenceMs = 5_000

/** Opens the member port. Rejects with MemberError if the other members do not let this one run. */
export async function startPresence(start: StartService, context: ReplicaContext): Promise<Presence> {
  const { address, dataDir } = context.settings
  const file = (await readMemberFile(dataDir)) as MemberFile
  const presence = createPresence(context, file)
  const { client, directory, greetings, port, report } = presence

  await greetings.refuseCopy()
  await start({
    ...deadlines,
    name: 'member port',
    start: () => port.open(planListening(address).listen),
    stop: () => port.close().finally(() => client.destroy()),
  })

  async function greet(hasMoved: boolean): Promise<void> {
    await greetings.greetAll(hasMoved).catch(async (error: MemberError) => {
      if (error.code !== 'member_removed') throw error
      directory.change({ stage: 'removed' })
    })
    if (wasRemoved(directory.read(), file.nodeId)) directory.change({ stage: 'removed' })
    report()
  }
  async function refuseIfRemoved(): Promise<void> {
    if (directory.read().stage !== 'removed') return
    await directory.save()
    throw describeRemoval(file.nodeId, dataDir)
  }

  // The folder keeps its old address until the others have accepted the new one.
  await greet(file.members.some((one) => one.nodeId === file.nodeId && one.address !== address))
  await refuseIfRemoved()
  directory.noteAddress(file.nodeId, address)

  const round = async (): Promise<void> => {
    await greet(false).then(refuseIfRemoved).catch(context.onFatal)
    await directory.save()
  }
  await start(loopService('greetings', context, greetEveryMs, round))
  return presence
}

function createPresence({ logger, parent, settings, timing }: ReplicaContext, file: MemberFile): Presence {
  const { address, dataDir, hints, run } = settings
  const directory = new Directory(
    (changed) => writeMemberFile(dataDir, changed),
    file,
    () => {
      port.closeRemoved()
      report()
    },
  )
  const network = new MemberNetwork({
    run,
    readFile: directory.read,
    localAddress: planListening(address).local,
  })
  const port = new MemberPort(directory.read, run)
  port.onOtherCall = (handler, body, from) => parent.call(handler, body, from)
  const condition = new OwnCondition(dataDir, timing)
  port.onForeignCall = () => condition.noteForeignCall()

  const client = new CallClient()
  const version = readVersion()
  const isServing = (): boolean =>
    parent.serving !== undefined && parent.silentMs < scaleTimeout(timing, parentSilenceMs)
  const parts = { directory, network, client, port, version, condition }
  const greetings = new Greetings({ ...parts, logger, timing, run, address, hints, isServing })

  let reported: FromReplica | undefined
  function report(): void {
    const message = { type: 'members', file: directory.read(), members: greetings.list() } as const
    if (!isDeepStrictEqual(message, reported)) parent.send(message)
    reported = message
  }
  return { ...parts, greetings, report }
}

/**
 * Brings `member.json` up to date before the member stops. The file otherwise lags the log by a moment, and the last
 * member could not start alone right after it had removed the others.
 */
export async function saveRoster({ directory, record }: ReplicaParts): Promise<void> {
  await record.readApplied()
  const roster = record.part(rosterPart, rosterSchema).value
  if (roster !== undefined) directory.follow(roster, record.version)
  await directory.save()
}

/** Follows the roster, and writes into it what only this member knows: its addresses, and whether it has joined. */
export async function keepRoster({
  directory,
  parent,
  record,
  report,
  self,
  settings,
}: ReplicaParts): Promise<void> {
  const part = record.part(rosterPart, rosterSchema)
  const roster = part.value
  report()
  if (roster === undefined) return
  directory.follow(roster, record.version)

  const hasJoined = directory.read().stage !== 'joining'
  await directory.save()

  const own = { address: settings.address, hasJoined, ...parent.serving }
  const update = (before: Roster): Roster => editMember(before, self.nodeId, own)
  if (JSON.stringify(update(roster)) !== JSON.stringify(roster))
    await part.change((before) => before && update(before))
}
