/** The constants of a marketplace that the state machine shares with servers. */
import type { SubjectId } from '../../ids.ts'

/** In the register of consignors: the entry that holds the platform fee, and the owner of the sellers' entries. */
export const platformId = '@platform' as SubjectId

/** The `origin` of an entry for which an operator has vouched. Every other origin is a hash or `platformId`. */
export const vouchedOrigin = 'vouched'

/** Webhooks of a marketplace's site. */
export const siteWebhooksMax = 8

/** Sales whose events wait for a failed one, for each webhook of the site. With more, the events of other sales wait too. */
export const stuckSalesMax = 500

/** What an entry of the register of consignors says about a seller. */
export function describeEntry(
  entry: { readonly inMarketplace?: true; readonly origin: string } | undefined,
): 'vouched' | 'independent' | undefined {
  if (!entry?.inMarketplace) return undefined
  return entry.origin === vouchedOrigin ? 'vouched' : 'independent'
}
