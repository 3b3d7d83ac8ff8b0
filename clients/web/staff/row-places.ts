/**
 * Keeps a table's rows in place while colleagues change its data: a row that leaves becomes a gap, and a new row goes to
 * the end. The table is put in order when the reader does something. Source: docs/internals/spec.md TAP8.
 */
import type { RefObject } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { noteOwnChange, ownChangeCount } from '../base/ui/own-changes.ts'

/** More gaps would push the rows off the screen of a reader who only watches. */
const gapsMax = 10

type Key = string | number

interface Place {
  readonly key: Key
  /** The row's index in the data. Absent for a gap. */
  readonly at: number | undefined
  /** In pixels. Only a gap has it. */
  readonly height?: number | undefined
}

/** Work within a row, such as opening its menu, must not move that row. */
function noteEvent(event: Event): void {
  const path = event.composedPath().filter((node) => node instanceof Element)
  const isWithin = (selector: string): boolean => path.some((element) => element.matches(selector))
  if (!isWithin('tr') && (event.type !== 'click' || isWithin('button'))) noteOwnChange()
}

function keepPlaces(
  before: readonly Place[],
  fresh: readonly Place[],
  body: Element | null,
): readonly Place[] {
  const unplaced = new Map(fresh.map((place) => [place.key, place]))
  const kept = before.map(({ height, key }, index): Place => {
    const place = unplaced.get(key)
    unplaced.delete(key)
    return (
      place ?? { key, at: undefined, height: height ?? body?.children[index]?.getBoundingClientRect().height }
    )
  })
  const gapCount = kept.filter(({ at }) => at === undefined).length
  return gapCount > gapsMax ? fresh : [...kept, ...unplaced.values()]
}

/** `body` has one child for each of the places that were last returned. */
export function useRowPlaces(
  keys: readonly Key[],
  body: RefObject<Element | null>,
  isSteady: boolean,
): readonly Place[] {
  const shown = useRef({ places: [] as readonly Place[], changeCount: 0 })
  useLayoutEffect(() => {
    // All tables share this listener, which the browser adds only once.
    for (const type of ['click', 'input', 'change', 'visibilitychange'])
      document.addEventListener(type, noteEvent)
  }, [])

  const fresh = keys.map((key, at) => ({ key, at }))
  const changeCount = isSteady ? ownChangeCount.value : 0
  const hasUniqueKeys = new Set(keys).size === keys.length
  const mustStay = isSteady && hasUniqueKeys && changeCount === shown.current.changeCount
  const places = mustStay ? keepPlaces(shown.current.places, fresh, body.current) : fresh
  shown.current = { places, changeCount }
  return places
}
