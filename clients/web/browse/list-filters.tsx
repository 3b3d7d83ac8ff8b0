/** The search and the filters of the list of lots. Choosing one navigates to its address. */
import type { JSX } from 'preact'
import { statusInWords } from '../auction/auction-card.ts'
import { hashOf, type ListFilter } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Icon } from '../base/ui/icon.tsx'
import './list.css'
import '../base/ui/segments.css'

export const currentLots: ListFilter = { status: 'open' }

const tagsShown = 12

const addressOf = (filter: ListFilter): string => hashOf({ page: 'list', filter })

export function headingOf({ currency, q, status }: ListFilter): string {
  const kind = status === undefined ? t`All auctions` : t`${statusInWords(status, false)} auctions`
  const words = q === undefined ? (status === 'open' ? t`Ending soon` : kind) : t`Results for “${q}”`
  return currency === undefined ? words : `${words} · ${currency}`
}

/** Explains why a list is empty. */
export function emptyWords(filter: ListFilter): string {
  if (filter.q !== undefined || filter.currency !== undefined) return t`No lots match.`
  if (filter.tag !== undefined) return t`Nothing tagged “${filter.tag}” here.`
  return filter.status === 'open' ? t`Nothing is open for bidding right now.` : t`Nothing here yet.`
}

interface FilterProps {
  readonly filter: ListFilter
}

export function SearchBar({ filter }: FilterProps): JSX.Element {
  const { go } = useApp()
  return (
    <search class="search-bar">
      <form
        class="lot-search"
        onSubmit={(event) => {
          event.preventDefault()
          go(addressOf({ ...filter, q: String(new FormData(event.currentTarget).get('q')) }))
        }}
      >
        <Icon name="search" />
        <input
          type="search"
          name="q"
          aria-label={t`Search all lots`}
          placeholder={t`Search all lots`}
          defaultValue={filter.q ?? ''}
          autocomplete="off"
        />
      </form>
      <a class="button button-quiet" href={hashOf({ page: 'watching' })}>
        <Icon name="star" />
        <span>{t`Watch list`}</span>
      </a>
    </search>
  )
}

/** Takes the tags in use, the most used first. "All" also drops the currency of an address. */
export function TagFilter({
  filter,
  tags,
}: FilterProps & { readonly tags: readonly string[] }): JSX.Element | null {
  const { currency, tag: chosen, ...others } = filter
  const usual = tags.slice(0, tagsShown)
  const offered = chosen === undefined || usual.includes(chosen) ? usual : [chosen, ...usual]
  if (offered.length === 0 && currency === undefined) return null
  return (
    <nav class="tag-filter" aria-label={t`Tags`}>
      <a href={addressOf(others)} aria-current={(chosen ?? currency) === undefined ? 'true' : undefined}>
        {t`All`}
      </a>
      {offered.map((tag) => (
        <a
          key={tag}
          href={addressOf({ ...filter, tag })}
          aria-current={tag === chosen ? 'true' : undefined}
          dir="auto"
        >
          {tag}
        </a>
      ))}
    </nav>
  )
}

export function StatusFilter({ filter }: FilterProps): JSX.Element {
  const statuses = [
    ['open', t`Current`],
    ['sold', t`Sold`],
  ] as const
  return (
    <nav class="segments" aria-label={t`Status`}>
      {statuses.map(([status, label]) => (
        <a
          key={status}
          class="segment"
          href={addressOf({ ...filter, status })}
          aria-current={status === filter.status ? 'true' : undefined}
        >
          {label}
        </a>
      ))}
    </nav>
  )
}
