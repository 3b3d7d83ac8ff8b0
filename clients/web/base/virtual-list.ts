/**
 * A long list that has elements only for the rows near the screen.
 *
 * The page scrolls, not the list. All rows have the height that the style sheet gives them (`.virtual`).
 * Invariant: rows are in the document in list order, and the row with the focus stays, so Tab reaches every row.
 */
import { h, setAttribute } from './dom.ts'

/** Rows kept above and below the screen. */
const spareRows = 4
/** Rows created at once. After a jump the screen fills over a few frames, and none of them is long. */
const newRowsMax = 2

export interface VirtualRow {
  readonly element: HTMLElement
  leave(): void
}

export class VirtualList<Key, Row extends VirtualRow> {
  readonly element: HTMLElement
  /** The rows that exist now. */
  readonly rows = new Map<Key, Row>()
  readonly #rowOf: (key: Key) => Row
  readonly #ending = new AbortController()
  readonly #resized = new ResizeObserver(() => this.#drawSoon())
  #keys: readonly Key[] = []
  #frame = 0

  constructor(label: string, rowOf: (key: Key) => Row) {
    this.element = h('ol', { class: 'rows virtual', 'aria-label': label, hidden: true })
    this.#rowOf = rowOf
    const options = { passive: true, signal: this.#ending.signal }
    for (const type of ['scroll', 'resize']) window.addEventListener(type, () => this.#drawSoon(), options)
    this.element.addEventListener('focusin', () => this.#draw(), options)
    this.#resized.observe(this.element)
  }

  show(keys: readonly Key[]): void {
    this.#keys = keys
    this.element.hidden = keys.length === 0
    this.element.style.height = `calc(${keys.length} * var(--row-height))`
    this.#draw()
  }

  /** Scrolls a row to the middle of the screen; `false` if the list does not show it yet. */
  reveal(key: Key): boolean {
    const at = this.#keys.indexOf(key)
    const { height, top } = this.element.getBoundingClientRect()
    if (at === -1 || height === 0) return false
    window.scrollBy(0, top + ((at + 0.5) * height) / this.#keys.length - window.innerHeight / 2)
    return true
  }

  leave(): void {
    this.#ending.abort()
    cancelAnimationFrame(this.#frame)
    this.#resized.disconnect()
    for (const row of this.rows.values()) row.leave()
  }

  /** Positions of the rows that should exist, ascending. */
  #wanted(): readonly number[] {
    const count = this.#keys.length
    const { height, top } = this.element.getBoundingClientRect()
    if (height === 0) return []
    const rowHeight = height / count
    const length = Math.ceil(window.innerHeight / rowHeight) + 2 * spareRows
    const first = Math.max(0, Math.min(Math.floor(-top / rowHeight) - spareRows, count - length))
    // A list that starts below the screen needs only its first rows, for Tab to find.
    const near = Array.from(
      { length: Math.min(count, top > window.innerHeight ? 2 : length) },
      (_, at) => first + at,
    )
    const middle = (window.innerHeight / 2 - top) / rowHeight
    const later = near
      .filter((at) => !this.rows.has(this.#keys[at] as Key))
      .sort((a, b) => Math.abs(a - middle) - Math.abs(b - middle))
      .slice(newRowsMax)
    if (later.length > 0) this.#drawSoon()
    const wanted = new Set(near.filter((at) => !later.includes(at)))
    for (const [key, { element }] of this.rows) {
      if (!element.contains(document.activeElement)) continue
      const at = this.#keys.indexOf(key)
      for (const beside of [at - 1, at, at + 1]) wanted.add(beside)
    }
    return [...wanted].filter((at) => at >= 0 && at < count).sort((a, b) => a - b)
  }

  #drawSoon(): void {
    this.#frame ||= requestAnimationFrame(() => {
      this.#frame = 0
      this.#draw()
    })
  }

  #draw(): void {
    const places = new Map(this.#wanted().map((at) => [this.#keys[at] as Key, at]))
    for (const [key, row] of this.rows) {
      if (places.has(key)) continue
      this.rows.delete(key)
      row.leave()
      row.element.remove()
    }
    let next = this.element.firstElementChild
    for (const [key, at] of places) {
      const row = this.rows.get(key) ?? this.#rowOf(key)
      const { element } = row
      this.rows.set(key, row)
      if (element.ariaPosInSet !== String(at + 1)) element.style.top = `calc(${at} * var(--row-height))`
      setAttribute(element, 'aria-posinset', String(at + 1))
      setAttribute(element, 'aria-setsize', String(this.#keys.length))
      if (element === next) next = element.nextElementSibling
      else this.element.insertBefore(element, next)
    }
  }
}
