/**
 * Limits how often something is drawn.
 *
 * Invariant: the first call runs at once, and the last call of a burst is never lost.
 */

/** Nobody reads more than ten prices a second. */
const pauseMs = 100

export function throttled(draw: () => void): () => void {
  let isPaused = false
  let isDue = false
  return function ask(): void {
    isDue = isPaused
    if (isPaused) return
    isPaused = true
    setTimeout(() => {
      isPaused = false
      if (isDue) ask()
    }, pauseMs)
    draw()
  }
}
