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
  const deadline = performance.now() + timeoutMs
  for (let delayMs = 2; !(await condition()); delayMs = Math.min(delayMs + 1, 10)) {
    if (performance.now() > deadline) throw new Error(`Timed out after ${timeoutMs} ms waiting for: ${what}`)
    await new Promise((resolve) => setTimeout(resolve, delayMs))
  }
}
