/**
 * The part of the shared record that lists the members, the invitations and the members' key.
 *
 * A removal starts a change of the key, so that the removed machine's copy of it becomes useless:
 *
 *   [old] ──removal──► [old, new] ──every member has stored the new key──► [new]
 *
 * The first key seals the record, and the port accepts all of them.
 */
import { z } from 'zod'
import { createMemberKey, nameKey } from './keys.ts'

export const rosterPart = 'members'

export const rosterSchema = z.looseObject({
  keys: z.array(z.string()).min(1),
  nextNodeId: z.int(),
  members: z.array(
    z.looseObject({
      nodeId: z.int(),
      address: z.string(),
      url: z.string().optional(),
      /** The newest key that it has stored. */
      keyName: z.string(),
      /** Until this is true, its invitation can be used again at the same address. */
      hasJoined: z.boolean(),
    }),
  ),
  invitations: z.array(
    z.looseObject({
      id: z.string(),
      keyName: z.string(),
      by: z.string(),
      /** The fingerprint of the token key when it was made. */
      tokenKey: z.string(),
      createdAt: z.number(),
      expiresAt: z.number(),
      /** The member that used it. */
      nodeId: z.int().optional(),
    }),
  ),
})
export type Roster = z.infer<typeof rosterSchema>
export type RosterMember = Roster['members'][number]

export const findNewestKey = ({ keys }: Pick<Roster, 'keys'>): string => keys.at(-1) as string

export function editMember(roster: Roster, nodeId: number, changes: Partial<RosterMember>): Roster {
  const members = roster.members.map((one) => (one.nodeId === nodeId ? { ...one, ...changes } : one))
  return { ...roster, members }
}

export function dropMember(roster: Roster, nodeId: number): Roster {
  const members = roster.members.filter((one) => one.nodeId !== nodeId)
  if (members.length === roster.members.length) return roster
  return { ...roster, members, keys: [...roster.keys, createMemberKey()] }
}

export function listWithoutNewestKey(roster: Roster): readonly RosterMember[] {
  const newest = nameKey(findNewestKey(roster))
  return roster.members.filter(({ keyName }) => keyName !== newest)
}

export function finishKeyChange(roster: Roster): Roster {
  return listWithoutNewestKey(roster).length > 0 ? roster : { ...roster, keys: [findNewestKey(roster)] }
}
