/**
 * `npm run raft:fuzz`: the command line of the Raft core's fuzzer. The same seed and options print the same
 * output.
 *
 * It prints the seed and options first. For a violation it prints the episode's options, the last steps, and
 * the command that reproduces it. Exit codes: 0 no violation, 1 a violation, 2 wrong usage.
 */
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { Random } from '../../lib/runtime/random.ts'
import { type FuzzResult, fuzz } from '../../state-cluster/raft/fuzz/driver.ts'
import { describeFaults, faultNamed, noFault } from '../../state-cluster/raft/fuzz/faults.ts'
import type { EpisodeOptions } from '../../state-cluster/raft/fuzz/options.ts'
import { productionNodes } from '../../state-cluster/replica/fuzz/production-nodes.ts'
import { type BatchRecord, isBatchWorker, runBatches, serveBatches } from './batches.ts'

const help = `Usage: npm run --silent raft:fuzz -- [--seed N] [--seeds K] [--steps N] [--fault NAME] [--consequences]
       [--episodes] [--workers N] [--json]

Drives groups of three to seven nodes at random: loss, reordering, duplication, partitions, power loss, membership
changes, snapshots, transfers of leadership, reads. Every other episode runs the production log writer, disk log,
pending commands and fast election on a memory disk; the others the core alone, with synchronous writes too.
After every move it checks one leader a term, log matching, leader completeness, state machine safety, commit never goes back, reads see
commits, and the precautions behind them: one vote a term, votes are kept, leaders are elected, own term commits,
commits are kept. Each episode ends calmly and has to come to rest: progress.

Options:
  --seed N      default 1; the same seed gives the same run, whose trace hash is printed
  --seeds K     K runs, from --seed on, a line each
  --steps N     of each run; default 100000
  --fault NAME  plant a fault that must be found; "list" names them
  --consequences  check the first six alone, and progress; faults are then found later, or not at all
  --episodes    print the options of each episode when it begins
  --workers N   seeds at the same time; default: the number of processors
  --json        one line of JSON a record: {"event":"start"|"episode"|"end", …}; {"event":"seeds", …} at the end of --seeds
  --help        this text

Exit code: 0 nothing violated, 1 violated, 2 wrong usage.
`

interface Options {
  readonly seed: number
  readonly seeds: number | undefined
  readonly steps: number
  readonly workers: number
  readonly fault: string
  readonly json: boolean
  readonly episodes: boolean
  readonly consequences: boolean
}

/** Writes a record, as JSON or as its text. */
type Print = (record: BatchRecord, text: string) => void

async function main(args: string[], printRecord?: Print): Promise<number> {
  let options: Options
  try {
    const { values } = parseArgs({
      args,
      options: {
        seed: { type: 'string', default: '1' },
        seeds: { type: 'string' },
        steps: { type: 'string', default: '100000' },
        workers: { type: 'string', default: String(availableParallelism()) },
        fault: { type: 'string', default: noFault.name },
        json: { type: 'boolean', default: false },
        episodes: { type: 'boolean', default: false },
        consequences: { type: 'boolean', default: false },
        help: { type: 'boolean', default: false },
      },
    })
    if (values.help) {
      process.stdout.write(help)
      return 0
    }
    if (values.fault === 'list') {
      process.stdout.write(describeFaults())
      return 0
    }
    const { fault, json, episodes, consequences } = values
    options = {
      seed: number(values.seed, '--seed'),
      seeds: values.seeds === undefined ? undefined : number(values.seeds, '--seeds'),
      steps: number(values.steps, '--steps'),
      workers: Math.max(1, number(values.workers, '--workers')),
      fault,
      json,
      episodes,
      consequences,
    }
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
  const print: Print =
    printRecord ??
    ((record, text) => process.stdout.write(`${options.json ? JSON.stringify(record) : text}\n`))
  return options.seeds === undefined
    ? await run(options, print)
    : await runMany(options, options.seeds, print)
}

function number(text: string, option: string): number {
  const value = Number(text)
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value))
    throw new Error(`${option} takes a number, not ${text}`)
  return value
}

async function run(
  { seed, steps, fault: name, episodes, consequences }: Options,
  print: Print,
): Promise<number> {
  const fault = name === noFault.name ? noFault : faultNamed(name)
  if (fault === undefined) {
    process.stderr.write(`there is no fault ${name}; there are:\n${describeFaults()}`)
    return 2
  }
  print({ event: 'start', seed, steps, fault: name }, `seed ${seed}, steps ${steps}, fault ${name}`)
  let current: EpisodeOptions | null = null
  const result = await fuzz({
    makeNodes: productionNodes,
    random: (episode) => new Random(seed, episode),
    steps,
    fault,
    hasPrecautions: !consequences,
    onEpisode: (episode, drawn) => {
      current = drawn
      if (episodes)
        print({ event: 'episode', episode, options: drawn }, `episode ${episode}: ${JSON.stringify(drawn)}`)
    },
  })
  const rest = `${name === noFault.name ? '' : ` --fault ${name}`}${consequences ? ' --consequences' : ''}`
  const again = `npm run --silent raft:fuzz -- --seed ${seed} --steps ${steps}${rest}`
  const record = {
    event: 'end',
    ...result,
    ...(result.violation === null ? {} : { options: current, again }),
  }
  print(record, describe(result, current, again))
  return result.violation === null ? 0 : 1
}

/** Runs with many seeds, several at the same time. */
async function runMany(options: Options, seeds: number, print: Print): Promise<number> {
  const { seed: first, steps, fault, consequences, workers } = options
  const batches = Array.from({ length: seeds }, (_, at) => [
    ...['--seed', String(first + at), '--steps', String(steps), '--fault', fault],
    ...(consequences ? ['--consequences'] : []),
  ])
  const counts: Record<string, number> = {}
  let violations = 0
  let seed = first
  const onRecord = (record: Record<string, unknown>): void => {
    if (record['event'] !== 'end') return
    const { steps: done, traceHash, violation, again } = record as unknown as FuzzResult & { again?: string }
    for (const [name, count] of Object.entries(record['counts'] as FuzzResult['counts']))
      counts[name] = (counts[name] ?? 0) + count
    if (violation !== null) violations += 1
    const outcome = violation === null ? 'no violation' : `VIOLATION: ${violation.message}\nagain: ${again}`
    const text = `seed ${seed}: ${done} steps, trace hash ${traceHash}, ${outcome}`
    print({ ...record, seed }, text)
    seed += 1
  }
  await runBatches({ script: 'scripts/fuzz/raft-fuzz.ts', batches, workers, onRecord })
  const end = { event: 'seeds', seeds, steps, counts, violations }
  print(end, `${seeds} seeds, ${violations} violations`)
  return violations === 0 ? 0 : 1
}

function describe(result: FuzzResult, options: EpisodeOptions | null, again: string): string {
  const { counts, violation } = result
  const width = Math.max(...Object.keys(counts).map((name) => name.length))
  const lines = Object.entries(counts).map(([name, count]) => `  ${name.padEnd(width)}  ${count}`)
  lines.unshift(`${result.steps} steps in ${result.episodes} episodes:`)
  lines.push(`trace hash ${result.traceHash}`)
  if (violation === null) return [...lines, 'no violation'].join('\n')
  return [
    ...lines,
    `options of episode ${violation.episode}: ${JSON.stringify(options)}`,
    'the last that happened:',
    ...violation.trace.map((line) => `  ${line}`),
    `VIOLATION at step ${violation.step}: ${violation.message}`,
    `again: ${again}`,
  ].join('\n')
}

async function runBatch(args: string[]): Promise<readonly BatchRecord[]> {
  const records: BatchRecord[] = []
  if ((await main(args, (record) => records.push(record))) === 2) throw new Error('the options are wrong')
  return records
}

if (isBatchWorker) serveBatches(runBatch)
else process.exitCode = await main(process.argv.slice(2))
