/**
 * Which Raft group holds an auction.
 *
 * Invariant: the same id and number of groups give the same group in every version, because the auction's history is
 * stored there: the function never changes, and the number is fixed when the cluster is made. The hash is the CRC-32
 * of lib/runtime/checksum.ts, the same on every platform. Source: docs/reference/spec.md STORE15.
 */

import { crc32 } from '../lib/runtime/checksum.ts'
import type { AuctionId, GroupId } from '../protocol/ids.ts'
import type { Read } from './machine/index.ts'

/** Every group costs a log, ticks and a state; keys leave room for more. */
export const groupCountMax = 1_024

const ascii = new Uint8Array(256)

/** All groups of a cluster: 0 to `groupCount` − 1. Buyers live in the first. */
export function groupsOf(groupCount: number): GroupId[] {
  return Array.from({ length: groupCount }, (_, number) => number as GroupId)
}

/** What stands before the first `:` of an id decides, so that lots of a sale live together. */
export function groupOf(auctionId: AuctionId, groupCount: number): GroupId {
  if (groupCount === 1) return 0 as GroupId
  const colon = auctionId.indexOf(':')
  const length = colon < 1 ? auctionId.length : colon
  for (let i = 0; i < length; i++) ascii[i] = auctionId.charCodeAt(i)
  return (crc32(ascii.subarray(0, length)) % groupCount) as GroupId
}

/** The groups whose state a read depends on; `undefined` where it names one that is not there. */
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
