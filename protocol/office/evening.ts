/** A sale's announcement and its projector. Source: docs/internals/spec.md EVENING1 to EVENING3. */
import { z } from 'zod'
import { announcementLengthMax } from '../limits.ts'
import { instantMs, integer, line } from '../values/fields.ts'

const screen = z
  .enum(['totals', 'lot'], { error: 'must be totals or lot' })
  .describe('The total raised, or the lot that is being sold')

export const eveningBodies = {
  /** POST /sales/:id/announce */
  announceSale: z.object({
    text: line(announcementLengthMax),
    forMs: integer(1_000, 86_400_000, 'milliseconds').default(600_000).describe('How long pages show it'),
    email: z
      .boolean({ error: 'must be true or false' })
      .default(false)
      .describe('Also mails it to the holders of approved paddles. That cannot be taken back'),
  }),
  /** POST /sales/:id/projector */
  switchProjector: z.object({ screen }),
} as const

export const eveningBody = z.strictObject({
  announcement: z
    .strictObject({
      text: z.string(),
      at: instantMs,
      until: instantMs.describe('Pages stop showing it at this time'),
      lot: z.string().exactOptional().describe('The lot that the auctioneer spoke about'),
    })
    .exactOptional()
    .describe('The latest announcement, unless it was taken down'),
  projector: screen,
  demo: z.literal(true).exactOptional().describe('The sale is one of the demo’s'),
})
export type EveningBody = z.infer<typeof eveningBody>
