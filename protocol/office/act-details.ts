/** The optional details of an audit event, which the stream `house` and a sale's history share. */
import { z } from 'zod'
import { list, subjectId } from '../values/fields.ts'

export const actDetails = {
  home: z.string().exactOptional().describe('The sale or standalone auction, if `object` does not name it'),
  person: subjectId.exactOptional().describe('The buyer, consignor or member of staff concerned'),
  fields: list(z.string())
    .exactOptional()
    .describe(
      "The names of the fields that were set or changed, a person's new jobs, or a mark on orders and their lots' numbers",
    ),
  amounts: list(z.strictObject({ name: z.string(), before: z.number().exactOptional(), after: z.number() }))
    .exactOptional()
    .describe(
      'In minor units, or in hundredths of a percent if the name contains `Rate`. A setting has its own unit, and a switch is 1 or 0. ' +
        'A name ends in `Removed` if the setting no longer has a value',
    ),
}
