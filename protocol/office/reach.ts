/** Schemas that say how a person can be reached, and whom a message misses. Source: docs/internals/spec.md REACH1 to REACH3. */
import { z } from 'zod'
import { count, list, subjectId } from '../values/fields.ts'
import { textDetails } from './texts.ts'

const mailObstacle = z
  .enum(['no_mail', 'no_address', 'unverified', 'unsubscribed', 'bounced', 'removed', 'practice'])
  .describe(
    'Why e-mail does not arrive. `no_mail`: e-mail is not set up. `bounced`: the mail server refused the latest message',
  )
export type MailObstacle = z.infer<typeof mailObstacle>

/** 200 of GET /buyers/:id/reach. */
export const reachBody = z.strictObject({
  channel: z
    .enum(['email', 'text', 'push', 'webhook'])
    .exactOptional()
    .describe('The first of these that tells the caller of being outbid. Absent if none does'),
  obstacle: mailObstacle.exactOptional(),
  offers: list(z.enum(['text', 'push', 'email'])).describe(
    'Without a channel: those that the caller can turn on',
  ),
  isRegistered: z.boolean().describe('False for a bidder who has only a token, and must register first'),
})
export type ReachBody = z.infer<typeof reachBody>

export const unreachedPerson = z.strictObject({
  bidderId: subjectId,
  name: z.string().exactOptional(),
  paddle: count.exactOptional(),
  table: z.string().exactOptional(),
  phone: z.string().exactOptional(),
  obstacle: mailObstacle.exactOptional(),
  ...textDetails,
  leads: list(z.string()).exactOptional().describe('For `OUTBID`: the numbers of the lots that they lead'),
  hasWon: z.boolean().exactOptional().describe('For `OUTBID`'),
})
export type UnreachedPerson = z.infer<typeof unreachedPerson>

/** 200 of GET /sales/:id/unreached. */
export const unreachedBody = z.strictObject({
  total: count.describe('The people whom this kind of message is for'),
  unreached: list(unreachedPerson).describe('Those whom it misses, with the details that the caller may see'),
})
export type UnreachedBody = z.infer<typeof unreachedBody>

const kinds = ['OUTBID', 'INVITATION', 'ANNOUNCEMENT', 'INVOICE', 'RECEIPT'] as const
export type MailingKind = (typeof kinds)[number]

export const unreachedQuery = z.object({
  kind: z
    .enum(kinds, { error: `must be one of ${kinds.join(', ')}` })
    .default('OUTBID')
    .describe(
      '`OUTBID` covers bidders and winners, and needs `desk.read`. `INVOICE` and `RECEIPT` cover payers, and need `money.read`. The others cover guests',
    ),
})
