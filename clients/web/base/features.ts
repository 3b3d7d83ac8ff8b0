/**
 * What the page's server can do. During an upgrade, that server may be older than the page, and it then ignores
 * the fields that it does not know. So a feature counts as off until the server has named it.
 * Source: docs/internals/spec.md COMPAT13.
 */
import { signal } from '@preact/signals'
import type { PageFeature } from '../../../protocol/http/page-answers.ts'

/** `undefined` until the server has responded. */
export const featuresOn = signal<readonly string[] | undefined>(undefined)

/** A component that calls this renders again when the result changes. */
export const isFeatureOn = (name: PageFeature): boolean => featuresOn.value?.includes(name) === true
