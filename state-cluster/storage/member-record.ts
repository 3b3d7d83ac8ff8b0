/**
 * The stored list of a group's members, with their addresses and data folder ids.
 *
 * It is a single row, written whenever a membership change is applied. It may be ahead of the checkpoint,
 * which is safe because replaying the log produces the same list.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { corrupt, decodeBytes, encodeBytes, membersKey } from './layout.ts'
import { pack, unpack } from './pack.ts'
import type { StoreReader, StoreWrite } from './store.ts'

export interface MemberAddress {
  readonly host: string
  readonly port: number
  /** The id of the member's data folder. Absent until it is known. */
  readonly incarnation?: string
  /** For a learner, the voter to remove when the learner is promoted. */
  readonly replaces?: number
}

/** By node id. */
export type Members = ReadonlyMap<number, MemberAddress>

export function encodeMembers(members: Members): Uint8Array {
  return pack(
    [...members].map(([nodeId, { host, port, incarnation, replaces }]) => [
      nodeId,
      host,
      port,
      incarnation ?? null,
      replaces ?? null,
    ]),
  )
}

/** Throws if the bytes are not a list of members. */
export function decodeMembers(bytes: Uint8Array): Map<number, MemberAddress> {
  const list = unpack(bytes)
  if (!Array.isArray(list)) throw corrupt('list of members', 'it is not a list')
  return new Map(
    (list as [number, string, number, string | null, number | null][]).map(
      ([nodeId, host, port, incarnation, replaces]) => [
        nodeId,
        {
          host,
          port,
          ...(incarnation !== null && { incarnation }),
          ...(replaces !== null && { replaces }),
        },
      ],
    ),
  )
}

export function writeOfMembers(groupId: GroupId, members: Members): StoreWrite {
  const key = membersKey(groupId)
  return { key, value: encodeBytes(key, encodeMembers(members)) }
}

/** Returns an empty map if no members were ever recorded, as for a standalone replica. */
export function readMembers(reader: StoreReader, groupId: GroupId): Map<number, MemberAddress> {
  const key = membersKey(groupId)
  const value = reader.get(key)
  return value === undefined ? new Map() : decodeMembers(decodeBytes(key, value, 'list of members'))
}
