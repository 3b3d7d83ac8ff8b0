/** Ways to split long work, so that a slow phone paints and responds to taps in between. */

/** Hidden tabs get no animation frames. */
const frameTimeoutMs = 100

/** Uses a message because browsers slow down the timers of hidden tabs. */
export function waitForNextTask(): Promise<void> {
  const { port1, port2 } = new MessageChannel()
  return new Promise((resolve) => {
    port1.onmessage = () => {
      port1.close()
      resolve()
    }
    port2.postMessage(null)
  })
}

/** Resolves in a new task, after the browser has painted. */
export async function waitForPaint(): Promise<void> {
  await new Promise((resolve) => {
    setTimeout(resolve, frameTimeoutMs)
    requestAnimationFrame(resolve)
  })
  await waitForNextTask()
}
