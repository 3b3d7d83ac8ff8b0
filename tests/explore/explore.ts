/** Runs one walk, or replays recorded steps, on a new deployment. */
import { type Build, Deployment } from './deployment.ts'
import { Runner } from './runner.ts'
import { Finding, type Step } from './steps.ts'
import type { Tally } from './tally.ts'
import { type Plan, Walk } from './walk.ts'

export interface Outcome {
  /** Up to and including the step that failed. */
  readonly steps: readonly Step[]
  readonly idle: ReadonlySet<Step>
  readonly finding: Finding | undefined
}

function observe(build: Build, work: (runner: Runner) => Promise<void>): Promise<Outcome> {
  return Deployment.use(build, async (deployment) => {
    const runner = new Runner(deployment)
    const { idle, steps } = runner
    try {
      await work(runner)
      return { steps, idle, finding: undefined }
    } catch (error) {
      if (!(error instanceof Finding)) throw error
      return { steps, idle, finding: error }
    }
  })
}

export function runWalk(plan: Plan, tally: Tally, build: Build = {}): Promise<Outcome> {
  return observe(build, (runner) => {
    const walk = new Walk(runner, plan.seed, Date.now())
    return walk.run(plan).finally(() => tally.add(walk.tally))
  })
}

export function replay(steps: readonly Step[], build: Build = {}): Promise<Outcome> {
  return observe(build, async (runner) => {
    for (const step of steps) await runner.run(step)
  })
}
