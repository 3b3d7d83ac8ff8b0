/** Waits for a condition in tests. */

type Condition = () => boolean | Promise<boolean>

/**
 * Polls until the condition holds. The timeout only ends a test that hangs, so it allows for a very busy machine.
 * Without a description, the error quotes the condition's code.
 */
export async function until(
  ...args: [Condition] | [what: string, Condition, timeoutMs?: number]
): Promise<void> {
  const [what, condition, timeoutMs = 120_000] = args.length === 1 ? [String(args[0]), args[0]] : args
  const startMs = performance.now()
  while (!(await condition())) {
    const waitedMs = performance.now() - startMs
    if (waitedMs > timeoutMs) throw new Error(`Timed out after ${timeoutMs} ms waiting for: ${what}`)
    // Polling slows down during a long wait, to leave CPU time for the processes under test.
    await new Promise((resolve) => setTimeout(resolve, Math.min(2 + waitedMs / 20, 100)))
  }
}
