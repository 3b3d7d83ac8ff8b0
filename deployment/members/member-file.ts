/**
 * `member.json`: what a member needs to find the others and to prove itself, before it can read the log.
 *
 *   (none) ──found──────────► member ──the last one starts without an address, or is recovered──► alone ──found──► member
 *   (none) ──join─► joining ──► │ ──the others say so──► removed
 *
 * While a member runs, only its replica process writes the file.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import type { Address } from '../../lib/wire/stream.ts'
import { checkFolderAccess } from '../../state-cluster/index.ts'
import { publishFile, streamOf } from '../backup/streams.ts'
import { MemberError } from './settings.ts'

const fileName = 'member.json'
const retiredKeysKept = 8

export const memberFile = z.object({
  stage: z.enum(['joining', 'member', 'alone', 'removed']),
  nodeId: z.int(),
  /** The first part of the cluster's id. */
  cluster: z.string(),
  groupCount: z.int(),
  /** The folder had no data when it founded its cluster, as happens if the data disk is not mounted. */
  wasFoundedEmpty: z.boolean().optional(),
  /** A leader has found that the folder lacks entries that this member acknowledged. A later leader could not tell. */
  isOldCopy: z.boolean().optional(),
  /** The invitation that this folder used. */
  invitationId: z.string().optional(),
  /** The members' key, followed by newer ones while it is being changed. */
  keys: z.array(z.string()),
  /** The key that replaces them once every member has stored it. */
  nextKey: z.string().optional(),
  /** Earlier keys. They serve only to tell a removed member that it was removed. */
  retiredKeys: z.array(z.string()),
  /** The version of the shared record that the fields below reflect. */
  version: z.int(),
  /** Every lower id that is not among the members was removed. */
  nextNodeId: z.int(),
  members: z.array(z.object({ nodeId: z.int(), address: z.string(), url: z.string().optional() })),
})
export type MemberFile = z.infer<typeof memberFile>

export const nameMember = (nodeId: number): string => `member-${nodeId}`

/** Rewrites a message of the state cluster, which knows members as nodes. */
export const nameMembersIn = (message: string): string =>
  message
    .replace(/\bnode (\d+(?:, \d+(?=,| first|$))*)/g, (_, ids: string) => ids.replace(/\d+/g, 'member-$&'))
    .replace(/\b(member-\d+):1\b/g, '$1')

export function parseMemberName(name: string): number | undefined {
  const [, digits] = /^member-([1-9]\d{0,8})$/.exec(name) ?? []
  return digits === undefined ? undefined : Number(digits)
}

/** Raft knows a member only by its name, so that a member can move while there is no majority to record that. */
export const nameInRaft = (nodeId: number): Address => ({ host: nameMember(nodeId), port: 1 })

export const wasRemoved = ({ members, nextNodeId }: MemberFile, nodeId: number): boolean =>
  nodeId < nextNodeId && !members.some((one) => one.nodeId === nodeId)

/** The keys that the other members may be using, the likeliest last. */
export const listKeys = ({ keys, nextKey }: MemberFile): readonly string[] =>
  nextKey === undefined ? keys : [nextKey, ...keys]

export function replaceKeys(file: MemberFile, keys: readonly string[]): MemberFile {
  const retired = file.keys.filter((key) => !keys.includes(key))
  return { ...file, keys: [...keys], retiredKeys: [...file.retiredKeys, ...retired].slice(-retiredKeysKept) }
}

/** Resolves with `undefined` for a folder that has never been a member. Rejects with MemberError if the file is damaged. */
export async function readMemberFile(dataDir: string): Promise<MemberFile | undefined> {
  const path = join(dataDir, fileName)
  const text = await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return
    // A start reads this file first, so it finds a folder that belongs to another user.
    checkFolderAccess(dataDir)
    throw error
  })
  if (text === undefined) return undefined

  const { data } = memberFile.safeParse(jsonOf(text))
  if (data !== undefined) return data
  throw new MemberError(
    'member_damaged',
    `${path} is damaged: remove this member on another machine, and join again with an empty data folder`,
  )
}

export async function writeMemberFile(dataDir: string, file: MemberFile): Promise<void> {
  const bytes = Buffer.from(`${JSON.stringify(file, undefined, 2)}\n`)
  await publishFile(join(dataDir, fileName), streamOf(bytes), { replace: true })
}

export const describeRemoval = (nodeId: number, dataDir: string): MemberError =>
  new MemberError(
    'member_removed',
    `${nameMember(nodeId)} was removed from its cluster, so it takes no bid and sends nothing. ` +
      `To use this machine again, delete ${dataDir} and join with a new invitation`,
  )

export const describeOldCopy = (nodeId: number, dataDir: string): MemberError =>
  new MemberError(
    'old_copy',
    `${dataDir} is an old copy of ${nameMember(nodeId)}'s data, such as a snapshot of its machine, and lacks changes that ` +
      `it acknowledged. Mount the current disk. If that is lost, run \`martillo member remove ${nameMember(nodeId)}\` on ` +
      'another member, move this folder away, and join again with a new invitation',
  )

/** The file of a folder that goes on without the others. They count as removed, should one of them call. */
export function leaveAlone(file: MemberFile): MemberFile {
  const nextNodeId = Math.max(file.nextNodeId, ...file.members.map(({ nodeId }) => nodeId + 1))
  const members = file.members.filter(({ nodeId }) => nodeId === file.nodeId)
  return {
    ...replaceKeys(file, []),
    nextKey: undefined,
    isOldCopy: undefined,
    stage: 'alone',
    nextNodeId,
    members,
  }
}
