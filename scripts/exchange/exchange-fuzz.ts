/**
 * `npm run --silent tool -- exchange:fuzz`: sends random commands to the exchange and to a naive reference
 * model, and checks that they agree.
 *
 * Each seed runs its own market, with restarts, and gives the same result for any number of workers. The
 * comparison is in exchange-pair.ts. Source: docs/internals/spec/exchange.md "The exchange", "The order
 * book".
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { Random } from '../../lib/runtime/random.ts'
import { ExchangePair } from '../../state-cluster/machine/fuzz/exchange-pair.ts'

/** Kept low, because the naive book gets slower with every resting order. */
const perSeed = 2_000
const lookEvery = 100
const progressEveryMs = 10_000

const help = `Usage: npm run --silent tool -- exchange:fuzz [--commands N] [--seed N] [--workers N]

Options:
  --commands N   how many in all, ${perSeed} a seed (100000); ten million take two processors about ten minutes
  --seed N       the first seed (1)
  --workers N    processes that share them (as many as there are processors)
  --help         this text

It says on standard error how far it is. Exit codes: 0 both did the same, 1 there is a difference, 2 wrong usage.\n`

interface Task {
  readonly commands: number
  readonly seed: number
}

function numberOf(text: string): number {
  const value = /^\d{1,12}$/.test(text) ? Number(text) : 0
  if (value === 0) throw new Error(`${text} is no number from 1 on`)
  return value
}

/** Returns whether the exchange and the model agreed. */
function fuzz({ commands, seed: first }: Task): boolean {
  let saidMs = performance.now()
  for (let done = 0, seed = first; done < commands; done += perSeed, seed++) {
    try {
      new ExchangePair(new Random(seed)).run(Math.min(commands - done, perSeed), lookEvery)
    } catch (error) {
      process.stdout.write(`seed ${seed}: ${(error as Error).stack}\n`)
      return false
    }
    if (performance.now() - saidMs < progressEveryMs) continue
    saidMs = performance.now()
    process.stderr.write(`seeds from ${first} on: ${done + perSeed} of ${commands} commands\n`)
  }
  return true
}

/** Splits the work into one range of consecutive seeds per worker. */
function shared({ commands, seed }: Task, workers: number): readonly Task[] {
  const seeds = Math.ceil(Math.ceil(commands / perSeed) / workers)
  return Array.from({ length: workers }, (_, at) => {
    const from = at * seeds * perSeed
    return { seed: seed + at * seeds, commands: Math.min(seeds * perSeed, commands - from) }
  }).filter((task) => task.commands > 0)
}

async function inProcesses(tasks: readonly Task[]): Promise<boolean> {
  const codes = tasks.map(async ({ commands, seed }) => {
    const args = [import.meta.filename, '--commands', `${commands}`, '--seed', `${seed}`, '--workers', '1']
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'inherit', 'inherit'] })
    const [code] = (await once(child, 'exit')) as [number | null]
    return code
  })
  return (await Promise.all(codes)).every((code) => code === 0)
}

async function main(): Promise<number> {
  let task: Task
  let workers: number
  try {
    const { values } = parseArgs({
      options: {
        commands: { type: 'string', default: '100000' },
        seed: { type: 'string', default: '1' },
        workers: { type: 'string', default: `${availableParallelism()}` },
        help: { type: 'boolean', default: false },
      },
    })
    if (values.help) {
      process.stdout.write(help)
      return 0
    }
    task = { commands: numberOf(values.commands), seed: numberOf(values.seed) }
    workers = numberOf(values.workers)
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
  const sinceMs = performance.now()
  const tasks = shared(task, workers)
  const isSame = tasks.length === 1 ? fuzz(task) : await inProcesses(tasks)
  if (!isSame) return 1
  const seconds = (performance.now() - sinceMs) / 1_000
  const last = task.seed + Math.ceil(task.commands / perSeed) - 1
  process.stdout.write(
    `${task.commands} commands, seeds ${task.seed} to ${last}: no difference (${seconds.toFixed(1)} s)\n`,
  )
  return 0
}

process.exitCode = await main()
