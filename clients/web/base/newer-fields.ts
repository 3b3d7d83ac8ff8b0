/**
 * Stops a write that an older server would carry out without one of its fields, and so with another effect.
 * newer-fields.test.ts fails for a new field until it is listed here, or there as harmless.
 */
import type { PageFeature } from '../../../protocol/http/page-answers.ts'
import { InputError } from './errors.ts'
import { isFeatureOn } from './features.ts'
import { t } from './text.ts'

const newerFields: readonly (readonly [path: RegExp, field: string, feature: PageFeature])[] = [
  [/\/close$/, 'withdraw', 'one_position'],
  [/\/payments$/, 'paidBy', 'one_position'],
  [/\/card-checkout$/, 'amount', 'one_position'],
  [/\/house$/, 'publicContact', 'timed_sales'],
  [/\/sales/, 'allowsLowerMaximum', 'timed_sales'],
  [/\/release$/, 'allLots', 'lasting_holds'],
  [/\/release$/, 'dryRun', 'lasting_holds'],
  [/\/release$/, 'expectedAmount', 'lasting_holds'],
  [/\/release$/, 'holds', 'lasting_holds'],
  [/\/release$/, 'otherPurchaseIds', 'lasting_holds'],
  [/\/mark$/, 'addressVersion', 'lasting_holds'],
  [/\/mark$/, 'sendAgain', 'lasting_holds'],
]

export function refuseNewerFields(path: string, body: unknown): void {
  for (const [pattern, field, feature] of newerFields)
    if (pattern.test(path) && (body as Record<string, unknown>)[field] && !isFeatureOn(feature))
      throw new InputError(t`This is not possible until the server’s upgrade is finished.`)
}
