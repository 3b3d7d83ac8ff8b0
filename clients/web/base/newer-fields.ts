/**
 * Stops a write that an older server would carry out without one of its fields, and so with another effect.
 * newer-fields.test.ts fails for a new field until it is listed here, or there as harmless.
 */
import type { PageFeature } from '../../../protocol/http/page-answers.ts'
import { InputError } from './errors.ts'
import { isFeatureOn } from './features.ts'
import { t } from './text.ts'

export type NewerField = readonly [path: RegExp, field: string, feature: PageFeature]

/** The fields that the previous release does not know. */
const newerFields: readonly NewerField[] = []

export function refuseNewerFields(path: string, body: unknown, fields = newerFields): void {
  for (const [pattern, field, feature] of fields)
    if (pattern.test(path) && (body as Record<string, unknown>)[field] && !isFeatureOn(feature))
      throw new InputError(t`This is not possible until the server’s upgrade is finished.`)
}
