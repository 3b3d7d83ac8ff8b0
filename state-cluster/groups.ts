/**
 * Maps auctions to Raft groups.
 *
 * An auction's history is stored in its group, so this mapping must never change between versions, and the
 * number of groups is fixed when the cluster is created. The hash is CRC-32, which is the same on every
 * platform.
 *
 * Source: docs/internals/spec.md STORE15.
 */

import { crc32 } from '../lib/runtime/checksum.ts'
import type { AuctionId, GroupId } from '../protocol/ids.ts'
import type { Read } from './machine/index.ts'

/** Every group costs a log, ticks and a state. The key format would allow more. */
export const groupCountMax = 1_024

const ascii = new Uint8Array(256)

/** All groups of a cluster: 0 to `groupCount` − 1. Buyers live in the first. */
export function groupsOf(groupCount: number): GroupId[] {
  return Array.from({ length: groupCount }, (_, number) => number as GroupId)
}

/** Only the part of the id before the first `:` is hashed, so that the lots of a sale share a group. */
export function groupOf(auctionId: AuctionId, groupCount: number): GroupId {
  if (groupCount === 1) return 0 as GroupId
  const colon = auctionId.indexOf(':')
  const length = colon < 1 ? auctionId.length : colon
  for (let i = 0; i < length; i++) ascii[i] = auctionId.charCodeAt(i)
  return (crc32(ascii.subarray(0, length)) % groupCount) as GroupId
}

/** The groups whose state a read depends on, or `undefined` if it names a group that does not exist. */
export function groupsOfRead<Args>(
  read: Read<Args, unknown>,
  args: Args,
  groups: readonly GroupId[],
): readonly GroupId[] | undefined {
  const scope = read.scope(args)
  if (scope === 'all') return groups
  if (scope === 'first') return groups.slice(0, 1)
  const groupId = 'auctionId' in scope ? groupOf(scope.auctionId, groups.length) : scope.groupId
  return groups.includes(groupId) ? [groupId] : undefined
}
