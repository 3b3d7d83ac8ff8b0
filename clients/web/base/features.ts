/**
 * What the page's server can do. During an upgrade, that server may be older than the page, and it then ignores
 * the fields that it does not know. So a feature counts as off until the server has named it.
 * Source: docs/internals/spec.md COMPAT13.
 */
import { signal } from '@preact/signals'
import type { PageFeature, SignInMethodsBody } from '../../../protocol/http/page-answers.ts'

type FeatureLists = Pick<SignInMethodsBody, 'featuresOn' | 'featuresOff'>

/** `undefined` until the server has responded. */
export const serverFeatures = signal<FeatureLists | undefined>(undefined)

/** Live reads came with release 0.8.0, so they tell its servers from earlier ones. */
export const hasLiveReads = signal(false)

/** Up to release 0.8.0, a server names only the features that it knows and that are off. Add nothing to this list. */
const knownBefore080: readonly PageFeature[] = [
  'people',
  'catalogue',
  'invoices',
  'sale_day',
  'corrections',
  'one_account',
  'whole_gala',
  'customer_accounts',
  'moved_dates',
]

/** A component that calls this renders again when the result changes. */
export function isFeatureOn(
  name: PageFeature,
  lists: FeatureLists | undefined = serverFeatures.value,
): boolean {
  if (lists === undefined) return false
  if (lists.featuresOn) return lists.featuresOn.includes(name)

  const isKnown = knownBefore080.includes(name) || (name === 'one_position' && hasLiveReads.value)
  return isKnown && !lists.featuresOff?.includes(name)
}
