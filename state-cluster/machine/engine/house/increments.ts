/** The codec of increment tables, which auctions and the default settings share. */

import { type Codec, corrupt, list, mapped, number } from '../../../../lib/wire/codec.ts'
import { flattenTable, type IncrementTable, tableOfFlat } from '../../../../protocol/money.ts'

/** An increment table as a flat list of bands. terms.ts checks that the table is valid. */
export const increments: Codec<IncrementTable> = mapped(list(number), {
  to: flattenTable,
  from: (numbers) => tableOfFlat(numbers) ?? corrupt('a band without its step'),
})
