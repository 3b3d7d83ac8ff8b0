/** Law 5 for gifts and debts: what is written off is neither raised nor thanked for, and staff see it before they pay. */

import { sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { SaleView } from '../stories/view.ts'
import { checkWithin, formatRange, listChangedBills, type Range, sumInvoice, sumTotals } from './bills.ts'
import { parseDollars, type Scene } from './episode.ts'
import { isMail } from './mail-kinds.ts'
import { check, type Verdict } from './verdicts.ts'

/** A credit or a partial write-off may fall on the gift or on another line, so such an invoice gives a range. */
function sumGifts({ donations, invoices }: SaleView, isCounted: (pledge: Json) => boolean): Range {
  const ranges = donations
    .filter((pledge) => isCounted(pledge) && ['pledged', 'invoiced'].includes(pledge.status))
    .map(({ amount, invoiceId }): Range => {
      const invoice = invoices.find(({ id }) => id === invoiceId)
      if (invoice === undefined) return { min: amount, max: amount }
      const { creditNotes, lines, writtenOff = 0 } = invoice
      const received = sumTotals(lines) - sumTotals(creditNotes) - sumInvoice(invoice)
      const isWhollyWrittenOff = writtenOff > 0 && writtenOff === sumInvoice(invoice) && received <= 0
      return {
        min: Math.max(0, amount - writtenOff - sumTotals(creditNotes)),
        max: isWhollyWrittenOff ? 0 : amount,
      }
    })
  return { min: sumBy(ranges, ({ min }) => min), max: sumBy(ranges, ({ max }) => max) }
}

/** Donations that a cashier adds, and discounts, are lines and not pledges. */
const hasExtraLines = ({ buyers, donations, invoices }: SaleView): boolean =>
  [...invoices, ...buyers.map(({ uninvoiced }) => uninvoiced)]
    .flatMap(({ lines }) => lines)
    .some(
      ({ id, kind }) =>
        kind === 'discount' || (kind === 'donation' && donations.every((one) => one.id !== id)),
    )

async function* checkRaised(scene: Scene, sale: SaleView): AsyncGenerator<Verdict> {
  if (listChangedBills(scene).every(({ saleId }) => saleId !== sale.id)) return
  const { body, status } = await scene.stage.deployment.read(`/sales/${sale.id}/progress`)
  const given = sumGifts(sale, () => true)
  if (status === 200)
    yield* checkWithin(
      'the total raised counts the pledges that stand',
      body.donations,
      given,
      `${sale.id} shows donations of ${body.donations}, and has ${formatRange(given)}`,
    )
}

function* checkThanks({ after, mail }: Scene, sale: SaleView): Generator<Verdict> {
  for (const { text, to } of mail.filter((one) => isMail(one, 'thanks'))) {
    const thanked = sumBy([...text.matchAll(/^Donation.*: (\S+)$/gm)], ([, amount]) => parseDollars(amount))
    const readers = Object.keys(after.people).filter((id) => after.people[id]?.email === to)
    const { max } = sumGifts(sale, ({ bidderId }) =>
      readers.some((id) => after.shareBill(sale.id, id, bidderId)),
    )
    yield check(
      'a guest is thanked for the pledges that stand',
      thanked <= max,
      `${to} is thanked for ${thanked}, and gave ${max}`,
    )
  }
}

/** Whoever pays a consignor reads the statement. */
async function* checkStatements({ after, before, stage }: Scene): AsyncGenerator<Verdict> {
  for (const { bidderId, id, writtenOff = 0 } of after.invoices) {
    if (writtenOff <= (before.findInvoice(id)?.writtenOff ?? 0)) continue
    for (const sale of after.realSales) {
      if (!sale.statements.some(({ balance, consignorId }) => consignorId === bidderId && balance > 0))
        continue
      const { body } = await stage.deployment.read(`/sales/${sale.id}/statements/${bidderId}`)
      yield check(
        'a statement shows a written-off debt',
        body.otherDebts?.writtenOff?.length > 0,
        `${bidderId} is due ${body.balance} in ${sale.id}, which hides the ${writtenOff} of ${id}`,
      )
    }
  }
}

export async function* writtenOffIsNotRaised(scene: Scene): AsyncGenerator<Verdict> {
  const sale = scene.after.realSales.find(({ id }) => id === scene.saleId)
  if (sale !== undefined && sale.donations.length > 0 && !hasExtraLines(sale)) {
    yield* checkRaised(scene, sale)
    yield* checkThanks(scene, sale)
  }
  yield* checkStatements(scene)
}
