/**
 * The rules that the last release breaks, and that hold only once a newer feature is on.
 * A story that starts before the upgrade is excused from them until then. Empty this list when a release is recorded.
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
  // Before that feature, other money on a bill also ends the hold for a dispute.
  'a lot whose payment is disputed stays',
  'a held order says so',
  'a hold ends only by a release, a lift or the end of its cause',
]
