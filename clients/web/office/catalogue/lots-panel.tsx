/** The lots of a sale: search, a list with an action for each lot, and the switch to editing in a table. */
import { useSignal, useSignalEffect } from '@preact/signals'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { searchLengthMax } from '../../../../protocol/limits.ts'
import { detailsOf, thumbnailOf } from '../../../../protocol/lot-details.ts'
import { hasWords, type SearchText, searchTextOf } from '../../../../protocol/search.ts'
import { isEnded } from '../../../core/index.ts'
import { headline, statusInWords } from '../../auction/auction-card.ts'
import { findSection } from '../../auction/sale-words.ts'
import { money } from '../../base/money-text.ts'
import { listScaledCopies, pictureAddress } from '../../base/picture-address.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, TextField } from '../../base/ui/form.tsx'
import { momentInWords } from '../../base/words.ts'
import type { Lot } from '../../staff/catalogue.ts'
import { Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { Downloads } from './downloads.tsx'
import { hasEnded } from './lot-fields.tsx'
import { LotGrid } from './lot-grid.tsx'
import { Pager, takePage } from './pager.tsx'
import { AddLotButton } from './sale-buttons.tsx'
import type { CatalogueProps } from './with-catalogue.tsx'

interface LotsPanelProps extends CatalogueProps {
  onEdit(lot: Lot): void
}

/** Staff also find a lot by its private fields. */
const searchTextFor = ({ terms, view }: Lot): SearchText =>
  searchTextOf({ ...view, tags: [...view.tags, ...Object.values(terms.private ?? {})] })

export function LotsPanel(props: LotsPanelProps): JSX.Element {
  const { catalogue, reload } = props
  const { lots } = catalogue
  const search = useSignal('')
  const page = useSignal(0)
  const isGrid = useSignal(false)
  const isSearching = search.value.trim() !== ''
  const texts = useMemo(() => (isSearching ? lots.map(searchTextFor) : []), [lots, isSearching])
  const found = isSearching ? lots.filter((_, at) => hasWords(texts[at] as SearchText, search.value)) : lots
  useSignalEffect(() => {
    if (search.value !== '') page.value = 0
  })
  const showGrid = (isShown: boolean) => async (): Promise<void> => {
    isGrid.value = isShown
  }
  return (
    <Panel title={t`Lots`}>
      {!isGrid.value && (
        <div class="actions">
          <AddLotButton {...props} />
          {lots.length > 0 && <ActionButton label={t`Edit in a table`} onPress={showGrid(true)} />}
        </div>
      )}
      {lots.length > 0 && (
        <TextField
          label={t`Search lots`}
          name="lot-search"
          type="search"
          value={search}
          maxLength={searchLengthMax}
        />
      )}
      {isGrid.value ? (
        <LotGrid catalogue={catalogue} found={found} page={page} reload={reload} onDone={showGrid(false)} />
      ) : (
        <>
          <LotList {...props} rows={takePage(found, page.value)} />
          <Pager page={page} count={found.length} />
          {lots.length > 0 && <Downloads sale={catalogue.sale} />}
        </>
      )}
    </Panel>
  )
}

function LotList({
  catalogue,
  rows,
  zone,
  reload,
  onEdit,
}: LotsPanelProps & { readonly rows: readonly Lot[] }): JSX.Element {
  const app = useApp()
  const { sale, lots } = catalogue

  async function withdraw({ terms, view }: Lot): Promise<void> {
    const question = t`Withdraw lot ${terms.lot}? Its bids will no longer count.`
    const wayBack =
      view.format === 'english'
        ? t`“Reopen” on its page brings it back.`
        : t`Sealed and Dutch lots cannot be reopened.`
    if (await app.ask(`${question} ${wayBack}`, t`Withdraw`))
      await app.http.manage(view.id, 'cancel', { expect: { seq: view.seq } }).finally(reload)
  }
  async function remove({ terms }: Lot): Promise<void> {
    if (await app.ask(t`Delete lot ${terms.lot}? This cannot be undone.`, t`Delete`))
      await app.http.deleteLot(sale.id, terms.lot).finally(reload)
  }
  function actions(lot: Lot): JSX.Element {
    const button = (label: string, press: (lot: Lot) => unknown): JSX.Element => (
      <ActionButton
        class="button button-small"
        label={label}
        about={lot.terms.lot}
        onPress={async () => await press(lot)}
      />
    )
    return (
      <div class="actions">
        {button(t`Edit`, onEdit)}
        {lot.view.draft ? button(t`Delete`, remove) : !hasEnded(lot.terms) && button(t`Withdraw`, withdraw)}
      </div>
    )
  }
  return (
    <Table
      rows={rows}
      keyOf={({ terms }) => terms.lot}
      empty={
        lots.length === 0
          ? t`There are no lots yet. Add one, or import a spreadsheet below.`
          : t`No lot matches this search.`
      }
      columns={[
        [t`Lot`, ({ terms }) => terms.lot],
        [t`Title`, (lot) => <LotTitle {...lot} />],
        sale.sections !== undefined && [t`Section`, ({ view }) => findSection(sale, view.section)?.title],
        !sale.draft && [
          t`Status`,
          ({ view: { status } }) => (
            <span class="pill" data-status={status}>
              {statusInWords(status)}
            </span>
          ),
        ],
        lots.some(({ view }) => !view.live) && [
          t`Closes`,
          ({ view }) =>
            view.status !== 'cancelled' &&
            !view.live &&
            (isEnded(view) && view.closesAt > app.session.serverNowMs()
              ? t`Ended early`
              : momentInWords(view.closesAt, zone)),
        ],
        [
          sale.draft ? t`Opening bid` : t`Price`,
          ({ view }) =>
            isEnded(view) && view.status !== 'sold'
              ? '–'
              : money(headline(view, false).amount, view.currency),
          'end',
        ],
        [t`Actions`, actions, 'end'],
      ]}
    />
  )
}

function LotTitle({ view: { id, item, title } }: Lot): JSX.Element {
  const image = detailsOf(item).images?.[0]
  return (
    <a class="table-lot office-name" href={hashOf({ page: 'auction', id })}>
      {image && (
        <img
          sizes="200px"
          srcset={listScaledCopies(image.url)}
          src={pictureAddress(thumbnailOf(image))}
          alt=""
          loading="lazy"
        />
      )}
      {title}
    </a>
  )
}
