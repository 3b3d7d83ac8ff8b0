/**
 * The auction formats of this build.
 *
 * A released name is never reused for different rules, because stored rows and logs contain it.
 *
 * Source: CONTRIBUTING.md.
 */
import type { OwnTerms } from '../../../../../protocol/auctions/formats.ts'
import { dutch } from './dutch.ts'
import { english } from './english.ts'
import type { Format } from './format.ts'
import { multiUnit } from './multi-unit.ts'
import { reverse } from './reverse.ts'
import { sealed, vickrey } from './sealed.ts'

export const formats: readonly Format[] = [english, reverse, dutch, sealed, vickrey, multiUnit]

const byName: ReadonlyMap<string, Format> = new Map(formats.map((format) => [format.name, format]))

/** Looks up a format by name, or the variant of it that the format-specific terms select. */
export function formatOf(name: string, own?: OwnTerms): Format | undefined {
  const format = byName.get(name)
  return (own && format?.under?.(own)) ?? format
}
