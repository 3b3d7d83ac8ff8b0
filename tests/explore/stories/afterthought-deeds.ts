/** Staff come back to a result: they undo a close after later work, or change a consignor's code or terms in mid-sale. */
import { laterWorkKinds } from '../../../protocol/sales/later-work.ts'
import { isLive } from '../laws/episode.ts'
import type { Json } from '../steps.ts'
import { biddingPlays } from './bidding-deeds.ts'
import type { Move } from './moves.ts'
import { orderPlays } from './order-deeds.ts'
import type { Play, Stage } from './stage.ts'
import type { View } from './view.ts'

const dayMs = 86_400_000
const reason = 'A mistake'

/** The move's purchase as its invoice lists it. Olga first issues that invoice if there is none. */
async function findInvoiced(
  stage: Stage,
  move: Move,
  view: View,
): Promise<{ path: string; invoice: Json; line: Json } | undefined> {
  const { purchase } = stage.drawValues(move, view)
  if (purchase === undefined || !isLive(purchase)) return undefined

  const path = `/sales/${stage.cast.findId(move.sale)}/invoices`
  const issued =
    purchase.invoiceId === undefined &&
    (await stage.act('olga', 'issueInvoices', path, { bidderId: purchase.payerId }))
  const isOfPurchase = ({ credited, purchaseId }: Json): boolean => purchaseId === purchase.id && !credited
  const invoice = (issued?.invoices ?? view.invoices).findLast(({ lines }: Json) => lines.some(isOfPurchase))
  if (invoice === undefined) return undefined
  return {
    path: `/invoices/${encodeURIComponent(invoice.id)}`,
    invoice,
    line: invoice.lines.find(isOfPurchase),
  }
}

export const reopeningPlays = {
  /** The guest carries a lot home, whether or not they have paid. */
  async takeLotHome(stage, move, view) {
    const found = await findInvoiced(stage, move, view)
    if (found === undefined) return
    const body = { purchaseIds: [found.line.purchaseId], collected: true }
    await stage.act('olga', 'recordCollection', `${found.path}/collection`, body)
  },

  /** Staff credit a lot, which cancels its purchase, and pay back in cash what the invoice then has to spare. */
  async refundLot(stage, move, view) {
    const found = await findInvoiced(stage, move, view)
    if (found === undefined) return
    const { line, path } = found
    if (!(await stage.act('olga', 'issueCreditNote', `${path}/credit-notes`, { lines: [line.id], reason })))
      return

    const { balance } = (await stage.deployment.read(path)).body
    if (balance < 0)
      await stage.act('olga', 'recordRefund', `${path}/refunds`, { amount: -balance, method: 'cash' })
  },

  /** "Undo the close" names no lot. The reopened lots stay open for longer than any story. */
  async undoClose(stage, { sale }) {
    await stage.act('olga', 'reopenSale', `/sales/${stage.cast.findId(sale)}/reopen`, {
      forMs: dayMs,
      reason,
    })
  },

  /** Staff reopen the lot of one purchase. After a refusal, they sometimes insist on undoing all later work. */
  async reopenResult(stage, move, view) {
    const { lot, purchase } = stage.drawValues(move, view)
    const lotId = purchase?.auctionId ?? lot?.id
    if (lotId === undefined) return

    const path = `/auctions/${lotId}/reopen`
    const isReopened = (await stage.act('olga', 'reopenLot', path, { reason })) !== undefined
    if (!isReopened && move.seed % 2 === 0)
      await stage.act('olga', 'reopenLot', path, { reason, override: laterWorkKinds })
  },

  /** Closes a timed lot that is open again, so that its bids win once more. */
  async closeAgain(stage, { sale }, view) {
    const { lots = [], purchases = [] } = view.findSale(stage.cast.findId(sale)) ?? {}
    const lot = lots.find(
      ({ id, live, status }) =>
        status === 'open' && !live && purchases.some(({ auctionId }) => auctionId === id),
    )
    if (lot !== undefined) await stage.act('olga', 'closeAuction', `/auctions/${lot.id}/close`, {})
  },
} satisfies Record<string, Play>

/** The register's entry for the consignor of the move's sale. */
function findConsignor({ cast }: Stage, { sale }: Move, view: View): Json {
  const id = cast.consignorIds.get(sale)
  return view.consignors.find((one) => one.id === id)
}

export const consignorPlays = {
  /** A new flat rate. Unless the move's fields decide, one change in four also applies to the lots that are sold. */
  async changeRate(stage, move, view) {
    const consignor = findConsignor(stage, move, view)
    if (consignor === undefined) return
    const { random } = stage.drawValues(move, view)
    const present = consignor.commission.bands[0]?.basisPoints
    const basisPoints = random.pick([500, 1_000, 2_000, 2_500].filter((rate) => rate !== present))
    const fields = move.fixed ?? (random.chance(0.25) ? { repriceSaleId: stage.cast.findId(move.sale) } : {})
    const body = { commission: { bands: [{ from: 0, basisPoints }] }, ...fields }
    await stage.act('olga', 'changeConsignor', `/consignors/${consignor.id}`, body)
  },

  /** The lots follow, so their private field gets the new code. */
  async changeCode(stage, move, view) {
    const consignor = findConsignor(stage, move, view)
    if (consignor === undefined) return
    const code = `n${stage.cast.serial}x${move.seed}`
    await stage.act('olga', 'changeConsignor', `/consignors/${consignor.id}`, { code, lotsFollow: true })
  },

  /** A new consignor gets the code that the sale's lots named at first. The server refuses that while somebody has the code. */
  async reuseCode(stage, move, view) {
    const { cast } = stage
    if (findConsignor(stage, move, view) === undefined) return
    await stage.act('olga', 'addConsignor', '/consignors', {
      name: `${cast.createTitle('Newcomer')} ${cast.serial}`,
      code: cast.createConsignorCode(move.sale),
      commission: { bands: [{ from: 0, basisPoints: 3_000 }] },
    })
  },

  sellConsignedLot: biddingPlays.sellToPaddle,

  /** Corrects the price of the sale's earliest purchase, because the terms are the likeliest to have changed since then. */
  async correctEarliestPrice(stage, move, view) {
    const { purchases = [] } = view.findSale(stage.cast.findId(move.sale)) ?? {}
    const earliest = purchases.find(isLive)
    if (earliest !== undefined) await orderPlays.correctPrice(stage, { ...move, lot: earliest.lot }, view)
  },
} satisfies Record<string, Play>
