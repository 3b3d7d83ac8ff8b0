/**
 * The lots of a sale, as a table.
 *
 * Invariant: a lot is withdrawn only after a confirmation, and only in the state that the table shows.
 */
import type { AuctionView } from '../../../protocol/auction-view.ts'
import type { LotsBody, SaleBody } from '../../../protocol/sale-answers.ts'
import { isEnded } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { h } from '../base/dom.ts'
import { money } from '../base/money-text.ts'
import { action, allPages, loaded, panel, table } from '../base/panels.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { headline, statusInWords } from '../browse/auction-card.ts'
import { smallPicture } from '../lot/lot-picture.ts'
import { numberOf } from '../sale/sale-lots.ts'

const titleOf = ({ id, item, title }: AuctionView): HTMLElement =>
  h('a', { class: 'table-lot', href: hashOf({ page: 'auction', id }) }, smallPicture(item, ''), title)

export function lotsPanel(app: App, { currency, id }: SaleBody) {
  async function withdraw(lot: AuctionView): Promise<void> {
    if (!(await app.ask(t`Withdraw lot ${numberOf(lot)}? Its bids will no longer count.`, t`Withdraw`)))
      return
    await app.http.manage(lot.id, 'cancel', { expect: { seq: lot.seq } }).finally(reload)
  }
  const { element, reload } = loaded(async () => {
    const pages = await allPages<string, LotsBody>((query) => app.http.lots(id, query))
    return [
      table(
        pages.flatMap(({ lots }) => lots),
        t`There are no lots yet.`,
        [
          [t`Lot`, numberOf],
          [t`Title`, titleOf],
          [
            t`Status`,
            ({ status }) => h('span', { class: 'pill', 'data-status': status }, statusInWords(status)),
          ],
          [t`Price`, (lot) => money(headline(lot, false).amount, currency), 'end'],
          [
            t`Actions`,
            (lot) => !isEnded(lot) && action(app, t`Withdraw`, numberOf(lot), () => withdraw(lot)),
            'end',
          ],
        ],
      ),
    ]
  })
  return { element: panel(t`Lots`, element), reload }
}
