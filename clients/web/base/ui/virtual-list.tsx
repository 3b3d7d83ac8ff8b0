/**
 * A long list or grid that renders only the items near the screen. The page scrolls, not the list.
 *
 * The list's class sets the layout: `--row-height` (required, including the gap), `--columns` (a whole number, by
 * default 1) and `--gap`. Items are in the document in list order, and the item with the focus stays with its
 * neighbours, so Tab reaches every item.
 */
import type { ComponentChildren, JSX, Ref } from 'preact'
import { useImperativeHandle, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import './virtual-list.css'

/** Rows kept above and below the screen. */
const spareRows = 3
/** Rows created at once. After a jump the screen fills over a few frames, and none of them is long. */
const rowsPerFrame = 2

export interface VirtualListHandle {
  /** Scrolls an item to the middle of the screen. Returns `false` if the list does not have it. */
  reveal(key: string): boolean
}

interface VirtualListProps<Item> {
  readonly items: readonly Item[]
  readonly keyOf: (item: Item) => string
  readonly label: string
  readonly class: string
  readonly itemClass?: string
  readonly handle?: Ref<VirtualListHandle>
  /** Renders the content of an item's `li`. */
  readonly children: (item: Item) => ComponentChildren
}

const range = (first: number, length: number): number[] => Array.from({ length }, (_, at) => first + at)

/** The rows near the screen, nearest first. */
function nearRows(list: HTMLElement, rows: number): readonly number[] {
  const { height, top } = list.getBoundingClientRect()
  if (height === 0) return []
  const rowHeight = height / rows
  const length = Math.ceil(window.innerHeight / rowHeight) + 2 * spareRows
  const first = Math.max(0, Math.min(Math.floor(-top / rowHeight) - spareRows, rows - length))
  const middle = (window.innerHeight / 2 - top) / rowHeight
  // A list that starts below the screen needs only its first rows, for Tab to find.
  return range(first, Math.min(rows, top > window.innerHeight ? 2 : length)).sort(
    (a, b) => Math.abs(a - middle) - Math.abs(b - middle),
  )
}

export function VirtualList<Item>(props: VirtualListProps<Item>): JSX.Element {
  const { items, keyOf, children } = props
  const list = useRef<HTMLOListElement>(null)
  const [columns, setColumns] = useState(1)
  const [shownRows, setShownRows] = useState<readonly number[]>([])
  const [focused, setFocused] = useState<string | undefined>(undefined)
  const rows = Math.ceil(items.length / columns)
  const placeOf = (key: string): number => items.findIndex((item) => keyOf(item) === key)

  useLayoutEffect(() => {
    const element = list.current as HTMLElement
    let frame = 0
    let shown = shownRows
    const measure = (): void => {
      frame = 0
      const wanted = Number(getComputedStyle(element).getPropertyValue('--columns')) || 1
      if (wanted !== columns) return void setColumns(wanted)
      const near = nearRows(element, rows)
      const later = near.filter((row) => !shown.includes(row)).slice(rowsPerFrame)
      if (later.length > 0) measureSoon()
      const next = near.filter((row) => !later.includes(row)).sort((a, b) => a - b)
      if (next.join() === shown.join()) return
      shown = next
      setShownRows(next)
    }
    const measureSoon = (): void => {
      frame ||= requestAnimationFrame(measure)
    }
    const ending = new AbortController()
    for (const type of ['scroll', 'resize'])
      window.addEventListener(type, measureSoon, { passive: true, signal: ending.signal })
    const resized = new ResizeObserver(measureSoon)
    resized.observe(element)
    measure()
    return () => {
      ending.abort()
      resized.disconnect()
      cancelAnimationFrame(frame)
    }
  }, [rows, columns])

  useImperativeHandle(props.handle ?? null, () => ({
    reveal(key) {
      const at = placeOf(key)
      const { height = 0, top = 0 } = list.current?.getBoundingClientRect() ?? {}
      if (at === -1 || height === 0) return false
      window.scrollBy(0, top + ((Math.floor(at / columns) + 0.5) * height) / rows - window.innerHeight / 2)
      return true
    },
  }))

  const focusedAt = useMemo(() => (focused === undefined ? -1 : placeOf(focused)), [focused, items])
  const places = new Set([
    ...shownRows.flatMap((row) => range(row * columns, columns)),
    ...(focusedAt === -1 ? [] : range(focusedAt - 1, 3)),
  ])
  // Preact sets a style object through the CSSOM, which the Content-Security-Policy allows.
  return (
    <ol
      class={`virtual-list ${props.class}`}
      aria-label={props.label}
      hidden={items.length === 0}
      style={{ '--rows': rows }}
      ref={list}
    >
      {[...places]
        .filter((at) => at >= 0 && at < items.length)
        .sort((a, b) => a - b)
        .map((at) => {
          const item = items[at] as Item
          const key = keyOf(item)
          return (
            <li
              key={key}
              class={props.itemClass}
              aria-posinset={at + 1}
              aria-setsize={items.length}
              style={{ '--row': Math.floor(at / columns), '--column': at % columns }}
              onFocusIn={() => setFocused(key)}
            >
              {children(item)}
            </li>
          )
        })}
    </ol>
  )
}
