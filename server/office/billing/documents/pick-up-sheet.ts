/** The lists of lots with a box to tick: a sale's pick-up list, and the packing slip for one buyer's parcel. */

import { groupBy } from 'es-toolkit'
import type { Row, Sheet } from '../../../../lib/pdf/index.ts'
import type { SaleOrderBody } from '../../../../protocol/office/after-sale.ts'
import { judgePayment } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody, InvoiceLineBody } from '../../../../protocol/office/billing/invoices.ts'
import type { PurchaseRecord } from '../../../../protocol/office/billing/purchases.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { isSimulated } from './invoice-sheets.ts'
import type { Stationery } from './stationery.ts'

const { compare } = new Intl.Collator('en', { numeric: true })

/** A purchase, or an order of a fixed-price item. */
export type Collectable = Pick<
  PurchaseRecord,
  | 'bidderId'
  | 'collectedAt'
  | 'id'
  | 'invoiceId'
  | 'lot'
  | 'name'
  | 'paddle'
  | 'phone'
  | 'prepaid'
  | 'quantity'
  | 'testPayment'
  | 'title'
>

const listColumns = ({ words }: Stationery, ...further: readonly string[]) =>
  [
    { heading: words.lot, kind: 'label' },
    { heading: words.description, kind: 'text' },
    ...further.map((heading) => ({ heading, kind: 'label' }) as const),
  ] as const

/** Why the lot must not be handed over. The payment column already says that a lot is unpaid. */
function describeObstacle(
  { words }: Stationery,
  line: InvoiceLineBody | undefined,
  isPaid: boolean,
): string | undefined {
  if (line?.handover === 'with_carrier') return words.withCarrier
  if (line?.hold === undefined || (line.hold === 'unpaid' && !isPaid)) return undefined
  return words.holds[line.hold]
}

/**
 * `purchases` are the live ones, of which lost lots are left out. Buyers are listed by paddle number. The lines of `invoices` and
 * `uninvoiced` carry the holds. The list may lie on a table, so it leaves out what staff wrote.
 */
export function composePickUpList(
  paper: Stationery,
  title: string,
  purchases: readonly Collectable[],
  invoices: readonly InvoiceBody[],
  uninvoiced: readonly InvoiceLineBody[],
): Sheet {
  const { words } = paper
  const invoicesById = new Map(invoices.map((invoice) => [invoice.id, invoice]))
  const simulated = new Set(invoices.filter(isSimulated).map(({ id }) => id))
  const lines = new Map(
    [...invoices.flatMap((invoice) => invoice.lines), ...uninvoiced].map((line) => [line.id, line]),
  )
  const describePayment = ({ id, invoiceId = '', prepaid }: Collectable): string => {
    if (prepaid) return words.paid
    const invoice = invoicesById.get(invoiceId)
    if (invoice === undefined) return `${words.unpaid} (${words.notInvoiced})`
    const { remaining, total = 0 } = lines.get(id) ?? {}
    const unpaid = invoice.status === 'part_paid' ? words.partPaid : words.unpaid
    const names = {
      unpaid,
      paid: words.paid,
      credited: words.credited,
      written_off: `${unpaid} (${words.writtenOff.toLowerCase()})`,
    }
    return names[judgePayment(invoice, total, remaining?.total)]
  }
  const sorted = purchases
    .filter(({ id }) => !lines.get(id)?.lost)
    .sort(
      (a, b) =>
        (a.paddle ?? 0) - (b.paddle ?? 0) ||
        compare(a.bidderId, b.bidderId) ||
        compare(a.lot ?? '', b.lot ?? ''),
    )
  const rows = sorted.flatMap((purchase, at): Row[] => {
    const { bidderId, collectedAt, lot = '', name, paddle, phone = '', quantity } = purchase
    const payment = describePayment(purchase)
    const obstacle = describeObstacle(paper, lines.get(purchase.id), payment === words.paid)
    const box = obstacle === undefined ? '☐' : words.keepBack
    const row = {
      cells: [
        lot,
        purchase.title,
        payment,
        collectedAt === undefined ? box : `☑ ${paper.formatDate(collectedAt)}`,
      ],
      detail: [
        collectedAt === undefined && obstacle,
        quantity > 1 && words.units(quantity),
        (purchase.testPayment || simulated.has(purchase.invoiceId ?? '')) && words.simulated,
      ]
        .filter(Boolean)
        .join(' · '),
    }
    if (sorted[at - 1]?.bidderId === bidderId) return [row]
    const buyer = [paddle !== undefined && `${words.paddle} ${paddle}`, name ?? words.account(bidderId)]
    return [{ kind: 'group', cells: ['', buyer.filter(Boolean).join(' · ')], detail: phone }, row]
  })
  const lots = sorted.filter(({ lot }) => lot !== '')
  const columns = listColumns(paper, words.payment, words.collected)
  return {
    title: words.pickUpList,
    reference: `${words.pickUpList} · ${title}`,
    issuer: paper.letterhead,
    recipient: { label: words.sale, name: title, details: [] },
    facts: [
      [words.printed, paper.formatMoment(paper.nowMs)],
      [words.buyers, String(rows.length - sorted.length)],
      [words.lots, String(lots.length)],
      [words.toCollect, String(lots.filter(({ collectedAt }) => collectedAt === undefined).length)],
    ],
    blocks: [rows.length === 0 ? { text: words.nothingSold } : { columns, rows }],
  }
}

/** The orders are one buyer's, and are listed by sale. The slip travels in the box, so it shows no amount. */
export function composePackingSlip(
  paper: Stationery,
  orders: readonly [SaleOrderBody, ...SaleOrderBody[]],
  missingGlyphs: readonly string[],
): Sheet {
  const { words } = paper
  const [{ buyerId, buyerName = words.account(buyerId), delivery }] = orders
  const sorted = orders.toSorted((a, b) => compare(a.auctionId, b.auctionId))
  const bySale = groupBy(sorted, ({ auctionId }) => `sale ${lotOfId(auctionId)?.saleId ?? ''}`)

  const rows = Object.values(bySale).flatMap((lots): Row[] => {
    const [{ paddle, saleTitle = words.auction }] = lots as [SaleOrderBody]
    const heading = [saleTitle, paddle !== undefined && `${words.paddle} ${paddle}`]
    return [
      { kind: 'group', cells: ['', heading.filter(Boolean).join(' · ')] },
      ...lots.map(({ auctionId, item, quantity, title }) => ({
        cells: [lotOfId(auctionId)?.number ?? '', title ?? item ?? auctionId, '☐'],
        detail: quantity > 1 ? words.units(quantity) : '',
      })),
    ]
  })

  const label = `${buyerName} ${delivery?.address}`.normalize()
  const isUnprintable = missingGlyphs.some((glyph) => label.includes(glyph))
  const warnings = isUnprintable ? [{ heading: words.checkAddress, text: words.addressUnprintable }] : []

  return {
    title: words.packingSlip,
    reference: `${words.packingSlip} · ${buyerName}`,
    issuer: paper.letterhead,
    recipient: {
      label: delivery?.method === 'pick-up' ? words.pickUpBy : words.shipTo,
      name: buyerName,
      details: [delivery?.address],
    },
    facts: [
      [words.printed, paper.formatMoment(paper.nowMs)],
      [words.lots, String(orders.length)],
    ],
    blocks: [...warnings, { columns: listColumns(paper, words.packed), rows }],
  }
}
