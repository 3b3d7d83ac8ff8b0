/** The members of a cluster, as operators see and change them. Source: docs/operating/members.md. */
import { z } from 'zod'
import { count, instantMs } from '../values/fields.ts'

const memberProblem = z.strictObject({
  code: z.string().describe('Such as `down`, `disk_full` or `settings_differ`. Later releases may add codes'),
  settings: z
    .array(z.string())
    .exactOptional()
    .describe('With `settings_differ`: the names of the variables'),
})
export type MemberProblem = z.infer<typeof memberProblem>

export const memberVerdict = z.strictObject({
  name: z.string(),
  health: z
    .enum(['well', 'warning', 'fault'])
    .describe('A member with a `fault` does not count towards `canLose`'),
  problems: z.array(memberProblem).describe('The worst comes first'),
})
export type MemberVerdict = z.infer<typeof memberVerdict>

const member = z.strictObject({
  ...memberVerdict.shape,
  address: z.string().describe('Where the other members reach it, as host:port'),
  url: z.string().exactOptional().describe('Where clients reach this member alone'),
  state: z
    .enum(['up', 'starting', 'down'])
    .describe(
      '`starting`: the machine responds, but its server takes no requests, because it is starting, hangs or has the wrong data folder',
    ),
  votes: z.boolean().describe('False while it catches up, or waits for a further member'),
  isLeader: z.boolean().describe('It leads the first Raft group'),
  version: z.string().exactOptional().describe('The release that it ran when it last responded'),
  downSince: instantMs.exactOptional(),
})
export type MemberBody = z.infer<typeof member>

export const membersBody = z.strictObject({
  isMember: z.boolean().describe('False for a single server, and for a cluster of separate roles'),
  self: z.string().exactOptional().describe('The name of the member that responds'),
  canLose: count.describe('How many more members can fail while bidding goes on'),
  isReplaced: z
    .literal(true)
    .exactOptional()
    .describe('A restored copy has gone live, so this cluster takes no bids'),
  members: z.array(member),
  keyAwaits: z
    .array(z.string())
    .exactOptional()
    .describe(
      "After a removal: the members that lack the new members' key. The old key works until none does",
    ),
})
export type MembersBody = z.infer<typeof membersBody>

export const invitationBody = z.strictObject({
  invitation: z.string().describe('A secret. The machine that uses it gets all data and keys'),
  expiresAt: instantMs,
  command: z.string().describe("The command for the next machine. Replace HOST with that machine's address"),
  settings: z
    .array(z.string())
    .describe('The variables that the next machine needs, with the same values as on the members'),
})
export type InvitationBody = z.infer<typeof invitationBody>

export const memberBodies = {
  inviteMember: z.strictObject({
    ttlSeconds: z
      .int()
      .min(1)
      .max(7 * 86_400)
      .optional()
      .describe('How long the invitation works. Default: one hour'),
  }),
}
