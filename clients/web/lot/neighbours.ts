/** Finds the lots before and after a lot, without reading the whole catalogue. */
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId, placeOfLot, splitLotNumber } from '../../../protocol/sales/lots.ts'
import type { HouseHttp, Session } from '../../core/index.ts'
import { findShared } from '../base/shared.ts'

export interface Neighbours {
  readonly previous: AuctionId | undefined
  readonly next: AuctionId | undefined
}

/** For a lot that is not among the `known`: the catalogue can only be read forwards, so this starts just before the lot, and further back if numbers have gaps. */
export async function findNeighbours(
  http: Pick<HouseHttp, 'lots'>,
  id: AuctionId,
  known: readonly AuctionId[] = [],
): Promise<Neighbours> {
  const at = known.indexOf(id)
  if (at >= 0) return { previous: known[at - 1], next: known[at + 1] }
  const lot = lotOfId(id)
  if (lot === undefined) return { previous: undefined, next: undefined }
  const place = placeOfLot(lot.number)
  const { prefix, serial } = splitLotNumber(lot.number)
  let previous: AuctionId | undefined
  let next: AuctionId | undefined
  for (let back = 2, from = 1; previous === undefined && from > 0; back *= 10) {
    from = serial - back
    let after = from > 0 ? `${prefix}${from}` : undefined
    do {
      const page = await http.lots(lot.saleId, { limit: Math.min(back + 2, 100), ...(after && { after }) })
      const placeOf = (other: { readonly id: string }): string => placeOfLot(lotOfId(other.id)?.number ?? '')
      previous = page.lots.findLast((other) => placeOf(other) < place)?.id ?? previous
      next = page.lots.find((other) => placeOf(other) > place)?.id
      after = page.next
    } while (next === undefined && after !== undefined)
  }
  return { previous, next }
}

/** All lots in catalogue order, if the guest has just seen the catalogue. */
export const findLotIds = (session: Session, saleId: string): readonly AuctionId[] =>
  (findShared(session, `lots/${saleId}/public`) as { readonly ids: readonly AuctionId[] } | undefined)?.ids ??
  []
