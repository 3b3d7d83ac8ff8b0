/** The filters of the auction list: status, search words, tag and currency. Choosing a filter navigates to its URL. */
import type { JSX } from 'preact'
import type { AuctionStatus } from '../../../protocol/auctions/auction-statuses.ts'
import { statusInWords } from '../auction/auction-card.ts'
import { hashOf, type ListFilter } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Icon } from '../base/ui/icon.tsx'

const usualStatuses: readonly (AuctionStatus | undefined)[] = [
  'open',
  'scheduled',
  'sold',
  'passed',
  undefined,
]

const listWords = (status: AuctionStatus): string => statusInWords(status, false)

export function headingOf({ status, tag }: ListFilter): string {
  const words =
    status === undefined
      ? t`All auctions`
      : status === 'open'
        ? t`Open for bidding`
        : t`${listWords(status)} auctions`
  return tag === undefined ? words : `${words}: ${tag}`
}

/** Explains why a list is empty. */
export function emptyWords(filter: ListFilter): string {
  if (filter.q !== undefined || filter.currency !== undefined) return t`No lots match.`
  if (filter.tag !== undefined) return t`Nothing tagged “${filter.tag}” here.`
  return filter.status === 'open' ? t`Nothing is open for bidding right now.` : t`Nothing here yet.`
}

export function ListFilters({ filter }: { readonly filter: ListFilter }): JSX.Element {
  const { go } = useApp()
  const { status: current, ...others } = filter
  const statuses = usualStatuses.includes(current) ? usualStatuses : [current, ...usualStatuses]
  function search(form: HTMLFormElement): void {
    const typed = Object.fromEntries(new FormData(form)) as Record<'q' | 'tag' | 'currency', string>
    go(hashOf({ page: 'list', filter: { ...filter, ...typed } }))
  }
  return (
    <search>
      <form
        class="lot-tools"
        onSubmit={(event) => {
          event.preventDefault()
          search(event.currentTarget)
        }}
      >
        <nav class="segments" aria-label={t`Status`}>
          {statuses.map((status) => (
            <a
              key={status ?? 'all'}
              class="segment"
              href={hashOf({ page: 'list', filter: status === undefined ? others : { status, ...others } })}
              aria-current={status === current ? 'true' : undefined}
            >
              {status === undefined ? t`All` : listWords(status)}
            </a>
          ))}
        </nav>
        <label class="lot-search">
          <Icon name="search" />
          <input
            type="search"
            name="q"
            aria-label={t`Search the lots`}
            placeholder={t`Search the lots`}
            defaultValue={filter.q ?? ''}
            autocomplete="off"
          />
        </label>
        <details class="lot-filters" open={(filter.tag ?? filter.currency) !== undefined}>
          <summary class="button">{t`Filters`}</summary>
          <div class="lot-filter-fields">
            <label class="field">
              <span class="field-label">{t`Tag`}</span>
              <input name="tag" defaultValue={filter.tag ?? ''} autocomplete="off" />
            </label>
            <label class="field">
              <span class="field-label">{t`Currency`}</span>
              <input
                name="currency"
                defaultValue={filter.currency ?? ''}
                pattern="[A-Za-z]{3}"
                title="USD, EUR, …"
              />
            </label>
            <button type="submit" class="button">{t`Search`}</button>
          </div>
        </details>
      </form>
    </search>
  )
}
