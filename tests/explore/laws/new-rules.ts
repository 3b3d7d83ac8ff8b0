/**
 * The rules that the last release breaks, and that hold only once a newer feature is on.
 * A story that starts before the upgrade is excused from them until then.
 * Fallback for release 0.12.0: empty this list when the next release is recorded.
 */
import { bookRules } from './book.ts'
import { consignorRules } from './consignors.ts'
import { reopeningRules } from './reopenings.ts'

export const newRules: readonly string[] = [
  // These come with the feature `waiting_book`.
  ...Object.values(bookRules),

  // These come with the feature `kept_results`.
  reopeningRules.left,
  reopeningRules.cancelled,
  reopeningRules.corrected,
  reopeningRules.writtenOff,
  consignorRules.listed,
  consignorRules.proceeds,
  consignorRules.copied,
  consignorRules.inherited,
]
