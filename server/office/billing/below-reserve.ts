/** Tells staff whom to call about the lots that are below their reserves. Source: docs/internals/spec.md RESALE10. */
import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import type { BelowReserveLot } from '../../../protocol/office/billing/resale.ts'
import { type BillingBookView, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { pickContact, readPaddleHolders } from '../directory/contacts.ts'
import type { DebtSources } from '../directory/debts.ts'

export async function listBelowReserve(
  { orderDesk }: DebtSources,
  call: Call,
  book: BillingBookView,
): Promise<HttpAnswer> {
  const { cluster } = call
  const saleId = book.id as SaleId
  const staff = identityOf(call)
  const seesReserves = may(staff, 'reserves.read', book)
  const query = { saleId, ...(may(staff, 'desk.read', book) && { withBook: true as const }) }

  const pages = await readPages(async (after?: string) => {
    const page = await cluster.read(reads.belowReserve, { ...query, ...(after && { after }) })
    const shown = page.lots.filter(({ isSecret }) => !isSecret || seesReserves)
    const bidders = shown.flatMap(({ bidder }) => bidder ?? [])
    const holders = await readPaddleHolders({ cluster, orderDesk }, staff, saleId, bidders)

    const lots = shown.map(({ bidder, isOnBook, lot, offerRefusal, price, quantity }): BelowReserveLot => {
      const bid = { lot, price, quantity, ...(isOnBook && { onBook: isOnBook }) }
      if (bidder === undefined) return bid
      const { disclosure: _, ...holder } = bidder
      const contact = pickContact(holders.get(bidder.bidderId))
      // `over_limit` compares the reserve with a limit that staff can set, so it would reveal the reserve.
      const preview = seesReserves && offerRefusal !== undefined && { offerRefusal }
      return { ...bid, ...holder, ...contact, ...preview }
    })
    return { ...page, lots }
  })
  return jsonAnswer(200, { currency: book.currency, lots: pages.flatMap(({ lots }) => lots) })
}
