/**
 * Marks a view as out of date after a short delay, so that a brief interruption causes no flicker.
 *
 * The session reports whether the view is current. The mark is removed as soon as the view catches up.
 * Source: spec CLIENT21.
 */

/** Shorter interruptions are not shown. */
export const staleAfterMs = 400

export interface StaleMark {
  setCurrent(isCurrent: boolean): void
  leave(): void
}

export function staleMark(
  marks: { readonly stale: () => void; readonly current: () => void },
  startsMarked = false,
): StaleMark {
  let timer: number | undefined
  let isMarked = startsMarked
  const stop = (): void => {
    window.clearTimeout(timer)
    timer = undefined
  }
  return {
    setCurrent(isCurrent) {
      if (isCurrent) {
        stop()
        if (isMarked) marks.current()
        isMarked = false
        return
      }
      timer ??= window.setTimeout(() => {
        isMarked = true
        marks.stale()
      }, staleAfterMs)
    },
    leave: stop,
  }
}
