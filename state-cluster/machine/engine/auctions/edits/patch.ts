/**
 * A change to an auction's terms, and the pure functions that apply and compare it.
 *
 * The type and the codec follow from `termsShape`, so a new term can be edited without a change here.
 *
 * Source: docs/internals/spec.md EDIT1.
 */
import type { Codec, RecordOf } from '../../../../../lib/wire/codec.ts'
import { completeTerms } from '../../../../../protocol/auctions/formats.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Patch, patchCodec } from '../../../core/patch-codec.ts'
import { type AuctionTerms, type LotTerms, lotTermsShape, termsShape } from '../commands.ts'

const { lotTerms: _, ...ofAuction } = termsShape
const patchShape = { lotFee: lotTermsShape.fee, related: lotTermsShape.related, ...ofAuction }

/** An auction's terms, with the two lot-specific terms moved to the top level. */
type FlatTerms = Omit<RecordOf<typeof patchShape>, 'related'> & { readonly related?: readonly SubjectId[] }
type TermName = keyof FlatTerms

/** The terms to change. `null` removes an optional term. */
export type TermsPatch = Patch<FlatTerms>

const names = Object.keys(patchShape) as readonly TermName[]
const codecOf = (name: TermName): Codec<unknown> => patchShape[name]

export const termsPatch = patchCodec<FlatTerms>(patchShape)

function flatten({ lotTerms: ofLot, ...terms }: AuctionTerms): FlatTerms {
  return {
    ...terms,
    related: ofLot?.related ?? [],
    ...(ofLot?.fee !== undefined && { lotFee: ofLot.fee }),
  }
}

/** Returns `undefined` if the lot has no terms of its own. Accounts are sorted, so that equal terms encode identically. */
export function buildLotTerms(fee?: number, related: readonly SubjectId[] = []): LotTerms | undefined {
  if (fee === undefined && related.length === 0) return undefined
  return { related: [...new Set(related)].sort(), ...(fee !== undefined && { fee }) }
}

/**
 * Merges a patch into terms. The result may be invalid: check it with `termsFault`. Unless the patch names them, a new format
 * drops the old format's terms, and removing the reserve also stops hiding it.
 */
export function patchTerms(terms: AuctionTerms, patch: TermsPatch): AuctionTerms {
  const implied: TermsPatch = {
    ...(patch.format !== undefined && patch.format !== terms.format && { formatTerms: null }),
    ...(patch.reserve === null && { hidesReserve: null }),
    ...(patch.increments !== undefined && { usesHouseIncrements: null }),
  }
  const merged = Object.entries({ ...flatten(terms), ...implied, ...patch }).filter(
    ([, value]) => value !== null,
  )
  const { lotFee, related, ...patched } = Object.fromEntries(merged) as FlatTerms
  const ofLot = buildLotTerms(lotFee, related)
  return ofLot === undefined ? patched : { ...patched, lotTerms: ofLot }
}

/** The terms that the protocol calls by another name. */
const protocolNames: Partial<Record<TermName, string>> = {
  opensAtMs: 'opensAt',
  isLive: 'section',
  hidesReserve: 'reserveVisibility',
  usesHouseIncrements: 'increments',
}

/** The protocol's names of the fields in which two valid sets of terms differ. A default that is spelled out is no change. */
export function changedFields(before: AuctionTerms, after: AuctionTerms): string[] {
  const [one, other] = [before, after].map((terms) => ({
    ...flatten(terms),
    formatTerms: completeTerms(terms.format, terms.formatTerms),
  })) as [FlatTerms, FlatTerms]
  const encode = (terms: FlatTerms, name: TermName): string =>
    JSON.stringify(codecOf(name).encode(terms[name]))
  const changed = names.filter(
    (name) => one[name] !== other[name] && encode(one, name) !== encode(other, name),
  )
  return [...new Set(changed.map((name) => protocolNames[name] ?? name))].sort()
}
