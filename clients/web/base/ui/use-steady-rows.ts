/**
 * Keeps the rows of a list where they are while the reader may be aiming at one: no row changes its place or gets
 * shorter, and new rows go to the end. The list is sorted again when the reader comes back to the page.
 *
 * It is also sorted again if the rows that have `data-sorted` are out of order, once the reader's hand has rested. The tap
 * guard then holds the buttons that have moved.
 */
import type { RefObject } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { waitForRest } from './hand-rest.ts'

interface Place {
  readonly order: number
  height: number
}

function arrange(list: HTMLElement, places: Map<unknown, Place>): void {
  const rows = [...list.children] as HTMLElement[]
  const heights = rows.map((row) => row.getBoundingClientRect().height)
  for (const [at, row] of rows.entries()) {
    const id = row.getAttribute('data-row')
    const place = places.get(id) ?? { order: places.size, height: 0 }
    place.height = Math.max(place.height, heights[at] ?? 0)
    places.set(id, place)
    row.style.order = String(place.order)
    row.style.minHeight = `${place.height}px`
  }
}

function isSorted(list: HTMLElement): boolean {
  const orders = [...list.querySelectorAll<HTMLElement>('[data-sorted]')].map((row) =>
    Number(row.style.order),
  )
  return orders.every((order, at) => order >= (orders[at - 1] ?? 0))
}

/** Returns the ref for a grid whose children each have a `data-row` that identifies them. */
export function useSteadyRows<List extends HTMLElement>(isInUse: boolean): RefObject<List | null> {
  const ref = useRef<List>(null)
  useLayoutEffect(() => {
    const list = ref.current
    if (!isInUse || !list?.isConnected) return
    const places = new Map<unknown, Place>()
    const release = (): void => {
      places.clear()
      for (const row of list.children) (row as HTMLElement).style.cssText = ''
    }
    const restart = (): void => {
      release()
      arrange(list, places)
    }

    let cancelWait: (() => void) | undefined
    const sortAgain = (): void => {
      cancelWait = undefined
      if (!isSorted(list)) restart()
    }

    restart()
    const changes = new MutationObserver(() => {
      arrange(list, places)
      if (!isSorted(list)) cancelWait ??= waitForRest(sortAgain)
    })
    changes.observe(list, { childList: true, subtree: true })
    document.addEventListener('visibilitychange', restart)
    return () => {
      changes.disconnect()
      cancelWait?.()
      document.removeEventListener('visibilitychange', restart)
      release()
    }
  }, [isInUse])
  return ref
}
