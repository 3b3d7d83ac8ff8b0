/** The office's one search box. It finds people, paddles, lots and invoices, and each result is a link. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'
import { searchLengthMax } from '../../../../protocol/limits.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { routeOf } from '../../base/route.ts'
import { plural, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { useSettled } from '../../base/ui/use-settled.ts'
import { listResults, type Result } from './results.ts'
import './search.css'
import { useLive } from '../../base/ui/use-live.ts'

interface Found {
  readonly q: string
  readonly results: readonly Result[]
  readonly hasMore: boolean
  /** Continues the search among earlier lots. */
  readonly next: string | undefined
  readonly after: string | undefined
}

/** The ids of a sale's lots and invoices begin with its own. */
function findSaleOnScreen(): string | undefined {
  const route = routeOf(location.hash)
  return 'id' in route ? route.id.split(':')[0] : undefined
}

async function search(http: HouseHttp, q: string, after: string | undefined): Promise<Found | undefined> {
  if (q === '') return undefined
  const saleId = findSaleOnScreen()
  const found = await apiOf(http).searchOffice({
    query: { q, ...(saleId && { saleId }), ...(after && { after }) },
  })
  return { q, results: listResults(found), hasMore: found.hasMore, next: found.next, after }
}

function describeResults({ after, hasMore, next, results: { length } }: Found): string {
  if (length === 0 && after !== undefined) return t`No match among these earlier lots.`
  if (length === 0 && next !== undefined) return t`No match among the latest lots.`
  if (hasMore) return t`There may be more. Add a word, or open the sale and search there.`
  return length === 0
    ? t`No person, paddle, lot or invoice matches.`
    : plural(length, { one: t`1 match`, other: t`${length} matches` })
}

export function OfficeSearch(): JSX.Element {
  const { go } = useApp()
  const root = useRef<HTMLDivElement>(null)
  const statusId = `search-${useId()}`
  const typed = useSignal('')
  const isOpen = useSignal(false)
  const isEnterWaiting = useSignal(false)
  const text = typed.value.trim()
  const q = useSettled(text)
  const earlier = useSignal<Pick<Found, 'q' | 'next'> | undefined>(undefined)
  const after = earlier.value?.q === q ? earlier.value.next : undefined
  const load = useLive((http) => search(http, q, after), [q, after])
  // Results for other words are never shown, so that Enter cannot open the wrong record.
  const found = load.data?.q === text && load.data.after === after ? load.data : undefined
  const listStops = (): HTMLElement[] => [
    ...(root.current?.querySelectorAll<HTMLElement>('input, a, button') ?? []),
  ]

  useLayoutEffect(() => {
    if (!isEnterWaiting.value || found === undefined) return
    isEnterWaiting.value = false
    const [, first] = listStops()
    if (found.results.length === 1) first?.click()
    else first?.focus()
  }, [found, isEnterWaiting.value])

  function clear(): void {
    typed.value = ''
    earlier.value = undefined
    isEnterWaiting.value = false
  }

  function searchEarlier(): void {
    // The button disappears during the search, and losing the focus would close the list.
    listStops()[0]?.focus()
    earlier.value = found
  }

  function follow(href: string): void {
    clear()
    // The browser ignores a link to the present address, whose filter may have been changed since.
    if (href === location.hash) go(href)
  }

  function onKeyDown(event: KeyboardEvent): void {
    const stops = listStops()
    const at = stops.indexOf(event.target as HTMLElement)
    if (event.isComposing || !['ArrowDown', 'ArrowUp', 'Enter', 'Escape'].includes(event.key)) return
    // The page below may have its own use for these keys.
    event.stopPropagation()
    if (event.key === 'Enter' && at !== 0) return
    event.preventDefault()
    if (event.key === 'Enter') {
      isEnterWaiting.value = text !== ''
    } else if (event.key === 'Escape') {
      clear()
      stops[0]?.focus()
    } else stops[at + (event.key === 'ArrowDown' ? 1 : -1)]?.focus()
  }

  const isShown = isOpen.value && text !== ''
  return (
    // biome-ignore lint/a11y/useSemanticElements: older browsers do not know the `search` element
    <div
      class="office-search"
      role="search"
      aria-label={t`Office`}
      ref={root}
      onKeyDown={onKeyDown}
      onFocusIn={() => {
        isOpen.value = true
      }}
      onFocusOut={({ relatedTarget }) => {
        isOpen.value = root.current?.contains(relatedTarget as Node | null) === true
      }}
    >
      <input
        type="search"
        aria-label={t`Find anything`}
        aria-describedby={statusId}
        placeholder={t`Name, paddle, lot or invoice`}
        autocomplete="off"
        enterkeyhint="search"
        spellcheck={false}
        maxLength={searchLengthMax}
        value={typed.value}
        onInput={(event) => {
          isEnterWaiting.value = false
          earlier.value = undefined
          typed.value = event.currentTarget.value
        }}
      />
      {/* Safari does not focus a link that is pressed, so the list would close before the click. */}
      {/* biome-ignore lint/a11y/noStaticElementInteractions: it only keeps the focus where it is */}
      <div class="office-search-results" hidden={!isShown} onMouseDown={(event) => event.preventDefault()}>
        <p class="hint" id={statusId} aria-live="polite">
          {isShown && (found ? describeResults(found) : (load.error ?? t`Searching…`))}
        </p>
        <ul>
          {found?.results.map(({ detail, href, key, name }) => (
            <li key={key}>
              <a href={href} onClick={() => follow(href)}>
                <strong>{name}</strong> <span>{detail}</span>
              </a>
            </li>
          ))}
        </ul>
        {found?.next !== undefined && (
          <button
            type="button"
            class="button button-quiet button-wide"
            onClick={searchEarlier}
          >{t`Search more lots`}</button>
        )}
      </div>
    </div>
  )
}
