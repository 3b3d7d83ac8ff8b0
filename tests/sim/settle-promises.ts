/**
 * Waits until every promise that can settle has settled.
 *
 * Node runs all microtasks, and reports rejections that nobody handled, before each immediate, also where several are
 * due in one turn of its loop. So many are made at once: a turn for every step would cost more than most steps.
 * Invariant: each call resolves by an immediate of its own.
 */
const immediatesAtOnce = 256

/** In the order of their calls: one for each run that is under way. */
const waiting: (() => void)[] = []
let immediates = 0

function goOn(): void {
  immediates -= 1
  waiting.shift()?.()
}

export function settlePromises(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve)
    if (immediates >= waiting.length) return
    immediates += immediatesAtOnce
    for (let made = 0; made < immediatesAtOnce; made++) setImmediate(goOn)
  })
}
