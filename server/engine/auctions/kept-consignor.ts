/** Keeps a lot with its consignor when a request still has their former code or name. Source: docs/internals/spec.md CONSIGN13. */
import type { AuctionId } from '../../../protocol/ids.ts'
import { findConsignorField, findFormerText, keepConsignor } from '../../../protocol/sales/consignor-texts.ts'
import { type Cluster, reads } from '../../../state-cluster/engine.ts'
import { buildPrivate } from './auction-terms.ts'

type PrivatePart = ReturnType<typeof buildPrivate>

/** Resolves with the fields that have the lot's current text in the place of a former one, or with `undefined` if there is none. */
export async function keepLotConsignor(
  cluster: Cluster,
  auctionId: AuctionId,
  fields: PrivatePart['private'],
): Promise<PrivatePart | undefined> {
  const wanted = Object.fromEntries(fields ?? [])
  if (findConsignorField(wanted) === undefined) return undefined

  const lot = await cluster.read(reads.staffTerms, { auctionId })
  const stored = { private: Object.fromEntries(lot?.private ?? []), formerConsignorTexts: lot?.formerTexts }
  if (findFormerText(wanted, stored) === undefined) return undefined
  return buildPrivate({ private: keepConsignor(wanted, stored) })
}
