/**
 * The part of the shared record that lists the members, the invitations and the members' key.
 *
 * The first key seals the record, and key-change.ts replaces it after a removal. Release 0.7.0 appends a key instead,
 * and drops the older ones once every member has stored it. The removed member can read that key, so it is replaced too.
 */
import { createHash } from 'node:crypto'
import { z } from 'zod'
import { nameKey } from './keys.ts'

export const rosterPart = 'members'

export const rosterSchema = z.looseObject({
  keys: z.array(z.string()).min(1),
  /** How many members had been removed when the key was made. None of those can know it. */
  keyRemovals: z.int().optional(),
  keyChange: z
    .object({
      removals: z.int(),
      /** By node id. */
      publicKeys: z.record(z.string(), z.string()),
      offer: z
        .object({
          keyName: z.string(),
          wrapped: z.record(z.string(), z.string()),
          storedBy: z.array(z.int()),
        })
        .optional(),
    })
    .optional(),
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
      /** The result of `concealId`. Release 0.7.0 stores the id itself. */
      id: z.string(),
      /** The member that made it. Release 0.7.0 does not note that. */
      madeOn: z.int().optional(),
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

/** Node ids start at 1, and are never reused. */
export const countRemovals = (roster: {
  readonly nextNodeId: number
  readonly members: readonly unknown[]
}): number => roster.nextNodeId - 1 - roster.members.length

/** Whether a removed member may know the key that seals the record. */
export const isKeyExposed = (roster: Roster): boolean => countRemovals(roster) > (roster.keyRemovals ?? 0)

/**
 * An invitation follows from its id and the members' key, so a removed member must not find the id in its copy of the
 * roster. A guest cannot give the result as an id, because a dot ends the id in its identity.
 */
export const concealId = (invitationId: string): string =>
  `sha256.${createHash('sha256').update(invitationId).digest('base64url')}`

export function dropMember(roster: Roster, nodeId: number): Roster {
  const members = roster.members.filter((one) => one.nodeId !== nodeId)
  if (members.length === roster.members.length) return roster
  return { ...roster, members }
}

export function dropOlderKeys(roster: Roster): Roster {
  const newest = findNewestKey(roster)
  return roster.members.every(({ keyName }) => keyName === nameKey(newest))
    ? { ...roster, keys: [newest] }
    : roster
}
