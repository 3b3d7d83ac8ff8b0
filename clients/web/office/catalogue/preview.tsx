/** Shows a draft with only what bidders will see, for proofreading. It uses the public views of the lots. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { h } from '../../base/dom.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Embedded } from '../../base/ui/mount.tsx'
import { descriptionOf } from '../../lot/lot-description.ts'
import type { Catalogue, Lot } from './catalogue.ts'
import { Pager, takePage } from './pager.tsx'
import { formatMoment } from './typed-values.ts'

interface PreviewProps {
  readonly catalogue: Catalogue
  readonly zone: string
  readonly onEdit: (lot: Lot) => void
  readonly onClose: () => void
}

export function PreviewDialog({
  catalogue: { sale, lots },
  zone,
  onEdit,
  onClose,
}: PreviewProps): JSX.Element {
  const page = useSignal(0)
  return (
    <Dialog title={t`Preview`} onClose={onClose}>
      <div class="office-wide stack">
        <div class="office-warning">
          <p>{t`This is what bidders will read. Reserves and the staff’s fields are left out.`}</p>
          <div class="actions">
            <button type="button" class="button button-small" onClick={onClose}>{t`Back to the sale`}</button>
            <a
              class="button button-small"
              href={hashOf({ page: 'sale', id: sale.id })}
            >{t`See the bidders’ page`}</a>
          </div>
        </div>
        <h3>{[sale.title, sale.place].filter(Boolean).join(' · ')}</h3>
        {sale.description !== undefined && <p class="office-lines">{sale.description}</p>}
        {sale.conditions !== undefined && (
          <details class="details">
            <summary>{t`Conditions of sale`}</summary>
            <p class="office-lines">{sale.conditions}</p>
          </details>
        )}
        {lots.length === 0 && <p class="hint">{t`There are no lots yet.`}</p>}
        {takePage(lots, page.value).map((lot) => {
          const { terms, view } = lot
          return (
            <article key={terms.lot} class="stack office-section lot-preview">
              <div class="actions">
                <h3>
                  {t`Lot ${terms.lot}`} · <bdi>{view.title}</bdi>
                </h3>
                <button
                  type="button"
                  class="button button-small"
                  aria-label={`${t`Edit`} ${terms.lot}`}
                  onClick={() => onEdit(lot)}
                >{t`Edit`}</button>
              </div>
              <p class="hint">
                {[
                  `${t`Opening bid`}: ${money(view.openingBid, view.currency)}`,
                  ...(view.buyNow === null ? [] : [`${t`Buy now`}: ${money(view.buyNow, view.currency)}`]),
                  `${t`Closes`}: ${formatMoment(view.closesAt, zone)}`,
                  ...view.tags,
                ].join(' · ')}
              </p>
              <Embedded
                key={JSON.stringify(view.item)}
                create={() => h('div', { class: 'lot-description' }, ...descriptionOf(view))}
              />
            </article>
          )
        })}
        <Pager page={page} count={lots.length} />
      </div>
    </Dialog>
  )
}
