/**
 * Tells a lot without pictures from a colleague's identical one. The server takes a second request with the same number and
 * terms for a retry, so such a lot is sent with its attempt's key in a private field. The field goes once the lot has arrived.
 */
import type { HttpRequestOf } from '../../../../../protocol/http/http-bodies.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { CatalogueEntry } from '../../../../../protocol/sales/catalogue-answers.ts'
import { apiOf } from '../../../../core/api/index.ts'
import type { HouseHttp } from '../../../../core/index.ts'
import type { Attempt, UnsentLot } from './store.ts'

const heading = 'Upload id'

/** Pictures identify a lot by themselves. */
export const needsMark = ({ images }: UnsentLot): boolean => images.length === 0

export function addMark(request: HttpRequestOf<'createLot'>, { key }: Attempt): HttpRequestOf<'createLot'> {
  return { ...request, private: { ...request.private, [heading]: key } }
}

export const hasMark = (lot: CatalogueEntry, { key }: Attempt): boolean => lot.private?.[heading] === key

export async function removeMark(http: HouseHttp, auctionId: AuctionId): Promise<void> {
  const terms = await apiOf(http).showTerms({ id: auctionId })
  const { [heading]: mark, ...others } = terms.private ?? {}
  if (mark === undefined) return

  const fields = Object.keys(others).length === 0 ? null : others
  await http.editAuction(auctionId, { private: fields, version: terms.version })
}
