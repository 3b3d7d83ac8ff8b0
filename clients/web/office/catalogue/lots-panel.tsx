/** The lots of a sale: a search and a filter, above either a list or a table for editing. */
import { useSignal, useSignalEffect } from '@preact/signals'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { detailsOf, thumbnailOf } from '../../../../protocol/auctions/lot-details.ts'
import {
  matchWords,
  putBestFirst,
  type SearchText,
  searchTextOf,
} from '../../../../protocol/auctions/search.ts'
import { apiOf } from '../../../core/api/index.ts'
import { isEnded } from '../../../core/index.ts'
import { headline, statusInWords } from '../../auction/auction-card.ts'
import { findSection } from '../../auction/sale-words.ts'
import { bidMoney } from '../../base/bid-money.ts'
import { listScaledCopies, pictureAddress } from '../../base/picture-address.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, type Bound } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import type { Lot } from '../../staff/catalogue.ts'
import { ListBar, ListFilter } from '../../staff/list-bar.tsx'
import { Menu } from '../../staff/menu.tsx'
import { endOrAsk } from '../../staff/missing-bidders.ts'
import { Link, ListPanel, Name } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { Table } from '../../staff/table.tsx'
import { formatRowTime } from '../../staff/typed-values.ts'
import { hasEnded } from './lot-fields.tsx'
import { belowReserveFilter, listLotFilters } from './lot-filters.ts'
import { LotGrid } from './lot-grid.tsx'
import { Pager, pageSize, takePage } from './pager.tsx'
import { type CatalogueStartProps, useLots } from './use-lots.ts'

interface LotsPanelProps extends CatalogueStartProps {
  /** The name of the filter to start with. */
  readonly show: string | undefined
  readonly isGrid: Bound<boolean>
  onEdit(lot: Lot): void
}

/** Staff also find a lot by its private fields. */
const searchTextFor = ({ terms, view }: Lot): SearchText =>
  searchTextOf({ ...view, tags: [...view.tags, ...Object.values(terms.private ?? {})] })

export function LotsPanel(props: LotsPanelProps): JSX.Element {
  const { catalogue, isGrid, show } = props
  const { firstLots, sale, showsReserves } = catalogue
  const search = useSignal('')
  const filterName = useSignal(listLotFilters(sale, new Set()).find(({ name }) => name === show)?.name ?? '')
  const page = useSignal(0)
  useSignalEffect(() => {
    if (search.value !== '' || filterName.value !== '') page.value = 0
  })

  const { id } = sale
  const isBelowReserveOnly = filterName.value === belowReserveFilter
  const below = useLive(
    async (http) => (isBelowReserveOnly ? await apiOf(http).listBelowReserve({ id }) : undefined),
    [id, isBelowReserveOnly],
  )
  const filters = listLotFilters(sale, new Set(below.data?.lots.map(({ lot }) => lot)))

  const isSearching = search.value.trim() !== ''
  const needsAll = isSearching || filterName.value !== '' || isGrid.value
  const load = useLots(catalogue, needsAll ? Number.POSITIVE_INFINITY : (page.value + 1) * pageSize)
  const lots = load.data ?? firstLots

  const texts = useMemo(() => (isSearching ? lots.map(searchTextFor) : []), [lots, isSearching])
  const filter = filters.find(({ name }) => name === filterName.value)
  const hasWords = matchWords(search.value)
  const matches = lots
    .map((lot, at) => ({ lot, text: texts[at] as SearchText }))
    .filter(({ lot, text }) => filter?.matches(lot) !== false && (!isSearching || hasWords(text)))
  const found = putBestFirst(matches, search.value, ({ text }) => text).map(({ lot }) => lot)

  async function closeGrid(): Promise<void> {
    isGrid.value = false
  }

  return (
    <ListPanel title={t`Lots`}>
      {firstLots.length > 0 && (
        <ListBar label={t`Search lots`} search={search}>
          <ListFilter
            label={t`Show`}
            value={filterName}
            options={filters.map(({ label, name }) => [name, label])}
          />
        </ListBar>
      )}
      {isBelowReserveOnly && found.length > 0 && (
        <div class="actions">
          <Link
            to={{ page: 'manage', id, section: 'results', show: belowReserveFilter }}
            label={t`Top bidders and offers`}
          />
        </div>
      )}
      {isBelowReserveOnly && below.data === undefined ? (
        <Loaded from={below}>{() => null}</Loaded>
      ) : load.data === undefined ? (
        <Loaded from={load}>{() => null}</Loaded>
      ) : isGrid.value ? (
        <LotGrid catalogue={{ sale, lots, showsReserves }} found={found} page={page} onDone={closeGrid} />
      ) : (
        <>
          <LotList {...props} rows={takePage(found, page.value)} />
          <Pager page={page} count={needsAll || catalogue.isWhole ? found.length : sale.lots} />
        </>
      )}
    </ListPanel>
  )
}

function LotList({
  catalogue,
  rows,
  zone,
  onEdit,
}: LotsPanelProps & { readonly rows: readonly Lot[] }): JSX.Element {
  const app = useApp()
  const may = useMay()
  const { firstLots, sale } = catalogue

  async function withdraw({ terms, view }: Lot): Promise<void> {
    const question = t`Withdraw lot ${terms.lot}? Its bids will no longer count.`
    const wayBack =
      view.format === 'english'
        ? t`“Reopen” on its page brings it back.`
        : t`Sealed and Dutch lots cannot be reopened.`
    if (await app.ask(`${question} ${wayBack}`, t`Withdraw`))
      await endOrAsk(app.ask, (override) =>
        app.http.manage(view.id, 'cancel', { ...override, expect: { seq: view.seq } }),
      )
  }
  async function remove({ terms }: Lot): Promise<void> {
    if (await app.ask(t`Delete lot ${terms.lot}? This cannot be undone.`, t`Delete`))
      await apiOf(app.http).deleteLot({ id: sale.id, lot: terms.lot })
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
    const mayEdit = may('purchases.correct') || !['sold', 'passed'].includes(lot.view.status)
    const mayWithdraw = may('lots.manage') && !hasEnded(lot.terms)
    return (
      <Menu about={t`Lot ${lot.terms.lot}`} beside={mayEdit && button(t`Edit`, onEdit)}>
        <Link
          to={{ page: 'auction', id: lot.view.id }}
          label={lot.view.draft ? t`Preview` : t`Public page`}
        />
        {lot.view.draft ? button(t`Delete`, remove) : mayWithdraw && button(t`Withdraw`, withdraw)}
      </Menu>
    )
  }
  return (
    <Table
      rows={rows}
      keyOf={({ terms }) => terms.lot}
      empty={
        firstLots.length === 0
          ? t`There are no lots yet. Add one, or import a spreadsheet below.`
          : t`No lot matches this search.`
      }
      onOpen={onEdit}
      columns={[
        [t`Lot`, ({ terms }) => terms.lot, 'lead'],
        [t`Title`, (lot) => <LotTitle {...lot} />, 'title'],
        [t`Section`, ({ view }) => findSection(sale, view.section)?.title],
        [t`Closes with`, ({ view }) => view.closingGroup],
        !sale.draft && [
          t`Status`,
          ({ view: { status } }) => (
            <span class="pill" data-status={status}>
              {statusInWords(status)}
            </span>
          ),
          'status',
        ],
        [
          t`Closes`,
          ({ view }) =>
            view.status !== 'cancelled' &&
            !view.live &&
            (isEnded(view) && view.closesAt > app.session.serverNowMs()
              ? t`Ended early`
              : formatRowTime(view.closesAt, zone, app.session.serverNowMs())),
        ],
        [
          sale.draft ? t`Opening bid` : t`Price`,
          ({ view }) =>
            isEnded(view) && view.status !== 'sold' ? '–' : bidMoney(headline(view, false).amount, view),
          'figure',
        ],
        [t`Actions`, actions, 'acts'],
      ]}
    />
  )
}

function LotTitle({ view: { item, title } }: Lot): JSX.Element {
  const image = detailsOf(item).images?.[0]
  return (
    <span class="table-lot">
      {image && (
        <img
          sizes="200px"
          srcset={listScaledCopies(image.url)}
          src={pictureAddress(thumbnailOf(image))}
          alt=""
          loading="lazy"
        />
      )}
      <Name name={title} />
    </span>
  )
}
