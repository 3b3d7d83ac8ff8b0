/** Joins the domains' tables of commands, replies, events and the like, and checks that each code is in its domain's range. */
import type { Variant } from '../../../lib/wire/codec.ts'
import { codesPerDomain, type Domain } from './domain.ts'

function requireInRange({ firstCode, name }: Domain, entries: readonly { readonly code: number }[]): void {
  const wrong = entries.find(({ code }) => code < firstCode || code >= firstCode + codesPerDomain)
  if (wrong !== undefined) throw new Error(`code ${wrong.code} is not in the range of ${name}`)
}

export function joinVariants<V extends Variant>(
  domains: readonly Domain[],
  pick: (domain: Domain) => readonly V[] | undefined,
): readonly V[] {
  return domains.flatMap((domain) => {
    const variants = pick(domain) ?? []
    requireInRange(domain, variants)
    return variants
  })
}

export function joinByName<T extends { readonly code: number }>(
  domains: readonly Domain[],
  pick: (domain: Domain) => Readonly<Record<string, T>> | undefined,
): ReadonlyMap<string, T> {
  const all = new Map<string, T>()
  for (const domain of domains) {
    const table = pick(domain) ?? {}
    requireInRange(domain, Object.values(table))
    for (const [name, one] of Object.entries(table)) all.set(name, one)
  }
  return all
}

/** Storage keys have one byte for the kind of a row or stream. */
export function requireByteKinds(kinds: readonly number[]): void {
  const wrong = kinds.find((kind, at) => kind > 255 || kinds.indexOf(kind) < at)
  if (wrong !== undefined) throw new Error(`kind ${wrong} of a row or stream is taken, or above 255`)
}
