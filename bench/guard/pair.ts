/** Takes two builds through the same steps at the same time. */

export interface Pair<Value> {
  readonly before: Value
  readonly now: Value
}

/** The CPU time for `count` units of work. */
export interface Cost {
  readonly cpuMs: number
  readonly count: number
}

/** Waits for both sides even if one fails, so that the caller can stop every process that has started. */
export async function runBoth<Value, Result>(
  pair: Pair<Value>,
  step: (value: Value, side: keyof Pair<Value>) => Promise<Result>,
): Promise<Pair<Result>> {
  const before = step(pair.before, 'before')
  const now = step(pair.now, 'now')
  await Promise.allSettled([before, now])
  return { before: await before, now: await now }
}

/** Prints a round's ratio, from which a reader can tell the noise. */
export function reportRound(work: string, { before, now }: Pair<Cost>): void {
  const ratio = now.cpuMs / now.count / (before.cpuMs / before.count)
  process.stderr.write(`guard: ${work}: ${ratio.toFixed(2)}\n`)
}
