/**
 * Converts the terms in a request body to the state machine's terms.
 *
 * A field that has the same name and value in both needs no code here.
 */
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { defaultIncrements } from '../../../protocol/money.ts'
import {
  type AuctionTerms,
  bySchedule,
  type PrivateFields,
  patchTerms,
  type TermsPatch,
} from '../../../state-cluster/engine.ts'

export type TermsChanges = Omit<
  HttpBodyOf<'editAuction'>,
  'changesConsignor' | 'lot' | 'reason' | 'version' | 'voidWrittenBids'
>

/** `currency` is the auction's currency before the patch. It selects the default increments. */
export function buildPatch(changes: TermsChanges, currency: string): TermsPatch {
  const {
    bidsOnLadder,
    durationMs,
    format,
    increments,
    item,
    multiplier,
    opensAt,
    private: _private,
    private: _,
    related,
    reserveVisibility,
    softClose,
    tags,
    ...same
  } = changes
  return {
    ...same,
    ...(durationMs !== undefined && { durationMs: durationMs ?? bySchedule }),
    ...(tags !== undefined && { tags: tags?.toSorted() ?? [] }),
    ...(related !== undefined && { related: [...new Set(related)].sort() }),
    ...(format !== undefined && { format: format ?? 'english' }),
    ...(increments === null
      ? { increments: defaultIncrements(changes.currency ?? currency), usesHouseIncrements: true }
      : increments !== undefined && { increments }),
    ...(bidsOnLadder !== undefined && { bidsOnLadder: bidsOnLadder === true || null }),
    ...(reserveVisibility !== undefined && { hidesReserve: reserveVisibility === 'hidden' || null }),
    ...(multiplier !== undefined && { multiplier: multiplier === 1 ? null : multiplier }),
    ...(opensAt !== undefined && { opensAtMs: opensAt }),
    ...(softClose !== undefined && { softClose: softClose && buildSoftClose(softClose) }),
    ...(item !== undefined && { item: item === null ? null : JSON.stringify(item) }),
  }
}

/** `anyBid: false` is the same as none. */
export function buildSoftClose({
  anyBid,
  ...times
}: NonNullable<TermsChanges['softClose']>): NonNullable<AuctionTerms['softClose']> {
  return anyBid === true ? { ...times, anyBid } : times
}

/** The terms of a new auction or lot. */
export function buildTerms(
  body: Omit<HttpBodyOf<'createLot'>, 'lot'>,
  defaultCurrency: string,
): AuctionTerms {
  const {
    currency = defaultCurrency,
    durationMs = bySchedule,
    increments = null,
    item,
    openingBid,
    title,
  } = body
  const required = { title, tags: [], format: 'english', currency, openingBid, durationMs, increments: [] }
  const terms = patchTerms(required, buildPatch({ ...body, increments }, currency))
  // At creation, null is an item like any other JSON value.
  return item === null ? { ...terms, item: 'null' } : terms
}

/** The `private` field of a command, if the body names one. Empty texts are dropped. */
export function buildPrivate({ private: given }: Pick<TermsChanges, 'private'>): {
  readonly private?: PrivateFields
} {
  if (given === undefined) return {}
  const fields = Object.entries(given ?? {}).filter(([, text]) => text !== '')
  return { private: fields.sort(([one], [other]) => (one < other ? -1 : 1)) }
}
