/** The sections of a sale in requests and responses. Source: docs/internals/spec.md SECTION1. */
import { z } from 'zod'
import { titleLengthMax } from '../limits.ts'
import { line, timestampMs } from '../values/fields.ts'
import { otherLots, saleModes, sectionIdPattern, sectionsMax } from './sale-modes.ts'

const idError = 'must be the id of a section: 1 to 40 letters, digits, hyphens or underscores'
export const sectionId = z.string({ error: idError }).regex(sectionIdPattern, { error: idError })

export const chosenSection = z
  .union([sectionId, z.literal(otherLots)], { error: idError })
  .exactOptional()
  .describe('Only the lots of this section. `~` chooses the lots without a section')

const option = z.boolean({ error: 'must be true or false' }).exactOptional()

const section = z.object(
  {
    id: sectionId,
    title: line(titleLengthMax),
    mode: z.enum(saleModes, { error: 'must be silent or live' }),
    opensAt: timestampMs
      .exactOptional()
      .describe("Default: the sale's. A live section only shows it, as its starting time"),
    closesAt: timestampMs
      .exactOptional()
      .describe("When its first lot closes. Default: the sale's. Silent only"),
    extendsTogether: option.describe('Its lots close together, and a late bid extends them all. Silent only'),
    roomOnly: option.describe('Guests can read its lots, but only staff enter bids. Live only'),
  },
  { error: 'must be {id, title, mode, opensAt?, closesAt?}' },
)
export type SectionBody = z.infer<typeof section>

export const sections = z
  .array(section, { error: 'must be an array of sections' })
  .max(sectionsMax, { error: `must have at most ${sectionsMax} sections` })
  .describe('Parts of the sale with a mode and times of their own. An edit replaces them all')
