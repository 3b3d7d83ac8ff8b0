/** The lots of a sale as a picture grid with search and filters. Going back from a lot returns to its card. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findTraits, hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { shareMarks } from '../account/own-marks.ts'
import { LotCard, WatchedCard } from '../auction/lot-card.tsx'
import { markCard, type OwnMarks } from '../auction/own-mark.ts'
import { typedAmount } from '../base/money-text.ts'
import { routeOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Field, TextField } from '../base/ui/form.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useModule } from '../base/ui/use-module.ts'
import { useShared } from '../base/ui/use-shared.ts'
import { VirtualList, type VirtualListHandle } from '../base/ui/virtual-list.tsx'
import { buildQuery, type Choices, readChoices, writeChoices } from './catalogue-filters.ts'
import type { ShownLots } from './shown-lots.ts'
import '../base/ui/segments.css'

/** Keys that follow each other faster than this share one search. */
const typingPauseMs = 120

const parts = new Map([
  ['', { label: t`All lots`, empty: t`There are no lots yet.` }],
  ['unbid', { label: t`No bids`, empty: t`Every open lot has a bid.` }],
  ['coming', { label: t`Remaining`, empty: t`All lots have closed.` }],
  ['over', { label: t`Results`, empty: t`No lots have closed yet.` }],
  ['own', { label: t`Your bids`, empty: t`You have not bid in this sale yet.` }],
])

interface ToolsProps {
  readonly sale: SaleBody
  readonly isAhead: boolean
  readonly choices: Choices
  readonly choose: (change: Partial<Choices>) => void
}

function Tools({ sale, isAhead, choices, choose }: ToolsProps): JSX.Element {
  const { identity } = useApp()
  const startsOpen = useRef(choices.sort + choices.tag + choices.max !== '').current
  const offered = ['', ...findTraits(sale).filters, 'over', identity?.roles.includes('bidder') && 'own']
  const bind = (name: keyof Choices) => ({
    get value(): string {
      return choices[name]
    },
    set value(text: string) {
      choose({ [name]: text })
    },
  })
  const most = choices.max.trim() === '' ? undefined : typedAmount(choices.max, sale.currency)
  // Before a live sale, every lot has the same status. A saved address may still have chosen one.
  const hasParts = !isAhead || choices.show !== ''
  return (
    <search class="lot-tools">
      {!hasParts && <p class="catalogue-title" aria-hidden="true">{t`Catalogue`}</p>}
      <fieldset class="segments" aria-label={t`Filter lots`} hidden={!hasParts}>
        {[...parts]
          .filter(([show]) => show === choices.show || offered.includes(show))
          .map(([show, { label }]) => (
            <button
              key={show}
              type="button"
              class="segment"
              aria-pressed={show === choices.show}
              onClick={() => choose({ show })}
            >
              {label}
            </button>
          ))}
      </fieldset>
      <label class="lot-search">
        <Icon name="search" />
        <input
          type="search"
          aria-label={t`Search the lots`}
          placeholder={t`Search the lots`}
          autocomplete="off"
          value={choices.q}
          onInput={(event) => choose({ q: event.currentTarget.value })}
        />
      </label>
      <details class="lot-filters" open={startsOpen}>
        <summary class="button">{t`Filters`}</summary>
        <div class="lot-filter-fields">
          <Field label={t`Sort by`} name="sort">
            {(control) => (
              <select
                {...control}
                value={choices.sort}
                onChange={(event) => choose({ sort: event.currentTarget.value })}
              >
                <option value="">{t`Lot number`}</option>
                {!hasAuctioneer(sale) && <option value="closing">{t`Ending soon`}</option>}
                <option value="lowest">{t`Lowest price`}</option>
                <option value="highest">{t`Highest price`}</option>
              </select>
            )}
          </Field>
          <TextField label={t`Tag`} name="tag" value={bind('tag')} />
          <TextField label={t`Estimate up to`} name="max" value={bind('max')} inputMode="decimal" />
        </div>
      </details>
      {most?.ok === false && (
        <p class="fault lot-tools-fault" role="alert">
          {most.doubt ?? t`Enter an amount.`}
        </p>
      )}
    </search>
  )
}

interface CatalogueProps {
  readonly sale: SaleBody
  readonly lots: ShownLots
  /** Rises when lots are added or change their status. New prices alone do not reorder the grid under a finger. */
  readonly revision: number
  readonly marks: OwnMarks
  /** A live sale waits for its day. */
  readonly isAhead: boolean
}

/** The last result stays on the screen until the next one has arrived. */
function useSearch(
  lots: ShownLots,
  query: object | undefined,
): { readonly ids: readonly AuctionId[]; readonly isBusy: boolean } {
  const [wanted, setWanted] = useState(query)
  useLayoutEffect(() => {
    const timer = window.setTimeout(() => setWanted(query), typingPauseMs)
    return () => window.clearTimeout(timer)
  }, [query])
  const { data } = useLive(
    async (http) => ({ query: wanted, ids: wanted ? (await lots.search(http, wanted)).ids : lots.ids }),
    [lots, wanted],
  )
  return query ? { ids: data?.ids ?? [], isBusy: data?.query !== query } : { ids: lots.ids, isBusy: false }
}

/** A draft has no events, so its card cannot watch it. */
function DraftCard({ lot }: { readonly lot: AuctionView }): JSX.Element {
  const { data = lot } = useLive((http) => http.auction(lot.id), [lot.id])
  return <LotCard lot={data} isDraft />
}

function Card({
  id,
  list,
  lots,
  marks,
  sale,
}: CatalogueProps & { readonly id: AuctionId; readonly list: readonly AuctionId[] }): JSX.Element {
  useLayoutEffect(() => lots.show(id, list), [lots, list])
  const lot = lots.get(id)
  if (lot === undefined) return <div class="lot-card-waiting placeholder" />
  if (sale.draft) return <DraftCard lot={lot} />
  return <WatchedCard lot={lot} mark={marks.get(id)} learned={(newer) => lots.add([newer])} />
}

export function Catalogue(props: CatalogueProps): JSX.Element {
  const { sale, lots, revision, marks, isAhead } = props
  const state = useSignal(readChoices(location.hash))
  const choices = state.value
  const grid = useRef<VirtualListHandle>(null)
  const visited = useRef((history.state as { readonly lot?: string } | null)?.lot)
  const query = useMemo(() => buildQuery(choices, sale.currency), [choices])
  const { ids, isBusy } = useSearch(lots, query)
  const summaries = lots.summary?.sections
  const code = useModule(summaries !== undefined, () => import('../evening/section-list.tsx'))

  const app = useApp()
  const ownMarks = useShared(() => shareMarks(app, sale.id))
  useLayoutEffect(() => {
    if (choices.show === 'own') ownMarks.includeLosses()
  }, [choices.show])
  function isOwn(id: AuctionId): boolean {
    const lot = lots.get(id)
    return lot === undefined ? marks.has(id) : markCard(lot, marks.get(id)).status !== 'none'
  }
  const shown = useMemo(
    () => (choices.show === 'own' ? ids.filter(isOwn) : ids),
    [ids, revision, choices, marks],
  )
  useEffect(() => {
    if (visited.current !== undefined && !isBusy && grid.current?.reveal(visited.current))
      visited.current = undefined
  }, [shown])

  function choose(change: Partial<Choices>): void {
    visited.current = undefined
    state.value = { ...state.peek(), ...change }
    history.replaceState(null, '', writeChoices(location.hash, state.peek()))
  }
  function rememberLot({ target }: Event): void {
    const route = routeOf((target as Element).closest('a')?.hash ?? '')
    if (route.page === 'auction') history.replaceState({ lot: route.id }, '')
  }

  if (isAhead && lots.ids.length === 0)
    return <p class="empty empty-title" role="status">{t`The catalogue is coming`}</p>

  const isSearching = (choices.q + choices.tag + choices.max).trim() !== ''
  return (
    <section
      class="catalogue"
      aria-labelledby="catalogue-title"
      aria-busy={isBusy}
      onClickCapture={rememberLot}
    >
      <h2 id="catalogue-title" class="visually-hidden">{t`Catalogue`}</h2>
      {code && summaries && (
        <code.SectionFilter
          sale={sale}
          summaries={summaries}
          chosen={choices.section}
          choose={(section) => choose({ section })}
        />
      )}
      <Tools sale={sale} isAhead={isAhead} choices={choices} choose={choose} />
      <div class="lot-grid-frame">
        <VirtualList class="lot-cards" label={t`Lots`} items={shown} keyOf={String} handle={grid}>
          {(id) => <Card {...props} id={id} list={shown} />}
        </VirtualList>
      </div>
      {shown.length === 0 && !isBusy && (
        <p class="empty" role="status">
          {isSearching ? t`No lots match.` : parts.get(choices.show)?.empty}
        </p>
      )}
    </section>
  )
}
