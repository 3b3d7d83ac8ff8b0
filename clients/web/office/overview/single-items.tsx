/** The office's list of auctions outside any sale. A row opens the item's page, which has the controls of a lot. */
import { useSignal } from '@preact/signals'
import { uniqBy } from 'es-toolkit'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import { apiOf } from '../../../core/api/index.ts'
import { type HouseHttp, isEnded } from '../../../core/index.ts'
import { headline, statusInWords } from '../../auction/auction-card.ts'
import { organisation } from '../../base/organisation.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Countdown } from '../../base/ui/countdown.tsx'
import { LotPrice } from '../../base/ui/money.tsx'
import { type Live, useLive } from '../../base/ui/use-live.ts'
import { useWatchedLot } from '../../base/ui/use-watched-lot.ts'
import { bidsInWords, momentInWords } from '../../base/words.ts'
import { Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'

/** The step of `Table`, which asks for more rows when it has shown them all. */
const itemsStep = 50
/** Requests for one step. A page can be empty, because the server scans a limited number of auctions for each. */
const pagesPerStep = 10

interface ItemList {
  readonly items: readonly AuctionView[]
  readonly hasMore: boolean
}

export interface SingleItems extends Live<ItemList> {
  showMore(): void
}

/** Lists the items that have not ended, and then the others. */
async function loadItems(http: HouseHttp, steps: number): Promise<ItemList> {
  const items: AuctionView[] = []
  let pagesLeft = steps * pagesPerStep

  for (const filter of [{}, { ended: 'true' }] as const) {
    let after: string | undefined
    do {
      if (items.length >= steps * itemsStep || pagesLeft-- === 0) return { items, hasMore: true }
      const page = await apiOf(http).listSingleItems({ query: { ...filter, ...(after && { after }) } })
      items.push(...page.items)
      after = page.next
    } while (after !== undefined)
  }
  return { items, hasMore: false }
}

export function useSingleItems(): SingleItems {
  const steps = useSignal(1)
  const load = useLive((http) => loadItems(http, steps.value), [steps.value])
  return {
    ...load,
    showMore() {
      steps.value += 1
    },
  }
}

interface CellProps {
  readonly item: AuctionView
  readonly show: (item: AuctionView) => JSX.Element | false
}

function LiveCell({ item, show }: CellProps): JSX.Element | false {
  return show(useWatchedLot(item.id, item).auction ?? item)
}

const follow = (show: CellProps['show']) => (item: AuctionView) => <LiveCell item={item} show={show} />

const showBids = (item: AuctionView): JSX.Element => <span>{bidsInWords(item)}</span>

function showPrice(item: AuctionView): JSX.Element | false {
  const hasPrice = !isEnded(item) || item.status === 'sold'
  return hasPrice && <LotPrice amount={headline(item, false).amount} lot={item} short flash />
}

function showStatus(item: AuctionView): JSX.Element {
  const kind =
    item.status === 'open' ? 'pill pill-done' : isEnded(item) ? 'pill pill-quiet' : 'pill pill-draft'
  return <span class={kind}>{statusInWords(item.status, false)}</span>
}

function showTime({ closesAt, opensAt, status }: AuctionView): JSX.Element {
  if (status === 'open') return <Countdown to={closesAt} words={(left) => t`${left} left`} />
  return <span>{t`Start: ${momentInWords(opensAt, organisation.value?.timeZone, 'day')}`}</span>
}

export function SingleItemList({ list, onMore }: { readonly list: ItemList; onMore(): void }): JSX.Element {
  // An item that ends between two requests is on both pages.
  const rows = uniqBy(list.items, ({ id }) => id).sort(
    (one, other) => Number(isEnded(one)) - Number(isEnded(other)) || other.opensAt - one.opensAt,
  )
  return (
    <Panel title={t`Single items`}>
      <Table
        rows={rows}
        keyOf={({ id }) => id}
        empty=""
        loadMore={list.hasMore ? onMore : undefined}
        columns={[
          [
            t`Title`,
            ({ id, title }) => (
              <a class="office-name" href={hashOf({ page: 'auction', id })}>
                {title}
              </a>
            ),
            'title',
          ],
          [t`Time`, follow(showTime)],
          [t`Bids`, follow(showBids)],
          [t`Status`, follow(showStatus), 'status'],
          [t`Price`, follow(showPrice), 'figure'],
        ]}
      />
    </Panel>
  )
}
