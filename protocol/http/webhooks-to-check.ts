/** A field of the responses that end somebody's access. */
import { z } from 'zod'
import { list } from '../values/fields.ts'

export const webhooksToCheck = list(z.strictObject({ id: z.string(), url: z.string() }))
  .exactOptional()
  .describe("The site's webhooks, if the person may be an operator. They go on, so check that each is yours")
