/**
 * What staff may type in place of a person's id, and how a response says whom it matched.
 *
 * Source: docs/internals/spec.md NAMED1.
 */
import { z } from 'zod'
import { subjectId } from './fields.ts'

const person = z.strictObject({
  id: subjectId,
  name: z.string().exactOptional().describe('Absent if the person has no record, or was erased'),
})
export type MatchedPerson = z.infer<typeof person>

export const matchedPerson = person
  .exactOptional()
  .describe('The person whom the request named. Absent if it matched nobody whom the caller may see')

export const matchOnly = z
  .boolean({ error: 'must be true or false' })
  .exactOptional()
  .describe('Only reports whom the request matches. It also finds a person by their address, number or name')

export const asId = z
  .boolean({ error: 'must be true or false' })
  .exactOptional()
  .describe(
    'Takes the text as an id, even if it is also the address, number or name of other people. Without it, such a request is refused',
  )
