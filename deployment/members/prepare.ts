/**
 * Decides what `martillo start` makes of its data folder and options, and refuses what does not fit before it changes anything.
 *
 * Source: docs/internals/spec.md MEMBERS7.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ConfigError } from '../../lib/runtime/config.ts'
import { readFolderMembers } from '../../state-cluster/index.ts'
import { wantsSimulation } from '../process/order-providers.ts'
import { foundCluster } from './found.ts'
import { describeCopy } from './greetings.ts'
import { parseInvitation } from './invitation.ts'
import { describeOtherData, joinCluster } from './join.ts'
import {
  describeOldCopy,
  describeRemoval,
  leaveAlone,
  type MemberFile,
  nameMember,
  readMemberFile,
  writeMemberFile,
} from './member-file.ts'
import { listKeyFiles, type MemberOptions } from './options.ts'
import { listRunning } from './probe.ts'
import { joinNeedsAddress, MemberError } from './settings.ts'
import { fingerprintKeys } from './shared-keys.ts'

/** Founds or joins a cluster, unless the folder is a member already. Rejects with MemberError. */
export async function prepareMember(options: MemberOptions, address: string): Promise<MemberFile> {
  const { clock, config } = options
  const { dataDir } = config.server
  refuseEmbeddedPostgres(config)

  const file = await readMemberFile(dataDir)
  if (file?.stage === 'removed') throw describeRemoval(file.nodeId, dataDir)
  const text = config.member.invitation
  const invitation = text === undefined ? undefined : parseInvitation(text)

  if (file === undefined) {
    if (invitation === undefined) return await foundCluster(options, address, undefined)
    const fixedKeys = await fingerprintKeys(listKeyFiles(config))
    return await joinCluster({ dataDir, address, invitation, fixedKeys, clock })
  }

  const isForeign = invitation && invitation.id !== file.invitationId && invitation.cluster !== file.cluster
  if (isForeign) throw describeOtherData(dataDir)
  refuseLostState(file, dataDir)
  return file.stage === 'alone' ? await foundCluster(options, address, file) : file
}

/**
 * Prepares a start without a member address. If the folder belongs to the only member left, resolves with its node id.
 * Rejects with MemberError if its cluster still has other members.
 */
export async function prepareAlone({ clock, config }: MemberOptions): Promise<number | undefined> {
  const { dataDir } = config.server
  const file = await readMemberFile(dataDir)
  if (file === undefined && config.member.invitation !== undefined) throw new ConfigError([joinNeedsAddress])
  if (file === undefined || file.stage === 'alone') return file?.nodeId
  if (file.stage === 'removed') throw describeRemoval(file.nodeId, dataDir)

  const { nodeId } = file
  const { address = 'HOST:PORT' } = file.members.find((one) => one.nodeId === nodeId) ?? {}
  const refuse = (others: readonly number[]): void => {
    if (others.every((other) => other === nodeId)) return
    throw new MemberError(
      'member_address_missing',
      `${dataDir} belongs to ${nameMember(nodeId)} of a cluster: start it with --member-address ${address}. ` +
        'To go back to one machine, first remove the other members with `martillo member remove`',
    )
  }
  refuse(file.members.map((one) => one.nodeId))
  if ((await listRunning(file)).length > 0)
    throw new MemberError('member_copied', describeCopy(nodeId, address))
  refuseLostState(file, dataDir)
  refuse([...(await readFolderMembers(dataDir, clock.nowMs())).keys()])

  await writeMemberFile(dataDir, leaveAlone(file))
  return nodeId
}

/** An empty replica under a member's name would start a second, empty cluster, and an old one could vote twice. */
function refuseLostState({ isOldCopy, nodeId, stage }: MemberFile, dataDir: string): void {
  if (isOldCopy) throw describeOldCopy(nodeId, dataDir)
  if (stage === 'joining' || existsSync(join(dataDir, 'state'))) return
  const name = nameMember(nodeId)
  throw new MemberError(
    'data_lost',
    `${dataDir} belongs to ${name}, but its data is gone: run \`martillo member remove ${name}\` on another ` +
      'member, delete this folder, and join again with a new invitation',
  )
}

function refuseEmbeddedPostgres({ afterSale }: MemberOptions['config']): void {
  if (!afterSale.afterSale) return
  const names = ['orders', 'payments', 'distribution', 'delivery'] as const
  const missing = [...names, ...(wantsSimulation(afterSale) ? (['providers'] as const) : [])]
    .filter((name) => afterSale[`${name}DatabaseUrl`] === undefined)
    .map((name) => `MARTILLO_${name.toUpperCase()}_DATABASE_URL`)
  if (missing.length === 0) return
  throw new MemberError(
    'embedded_postgres',
    'members cannot use the embedded PostgreSQL, because orders would be lost with this machine: ' +
      `leave out --after-sale, or give all members the same external databases (${missing.join(', ')})`,
  )
}
