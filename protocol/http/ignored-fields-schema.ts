/** The schema of the list of ignored fields. It has its own file to keep zod out of the web page's first load. */
import { z } from 'zod'
import { fieldsMax } from './ignored-fields.ts'

export const ignoredFields = z
  .array(z.string())
  .readonly()
  .describe(
    `Fields of the request that the server does not know and did not use, as dotted paths (\`softClose.window\`); at most ${fieldsMax}. Absent if there are none`,
  )
