/** Tells when the reader has stopped aiming, so that things may move. */

const restMs = 2_000
const handEvents = ['pointerdown', 'pointermove', 'keydown', 'scroll']

/** Calls `rested` once the reader has not pointed, typed or scrolled for two seconds. Returns a function that cancels the wait. */
export function waitForRest(rested: () => void): () => void {
  let timer: number | undefined
  const cancel = (): void => {
    window.clearTimeout(timer)
    for (const type of handEvents) document.removeEventListener(type, postpone, true)
  }
  const postpone = (): void => {
    window.clearTimeout(timer)
    timer = window.setTimeout(() => {
      cancel()
      rested()
    }, restMs)
  }

  // The scrolling of a row does not bubble.
  for (const type of handEvents) document.addEventListener(type, postpone, true)
  postpone()
  return cancel
}
