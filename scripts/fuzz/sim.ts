/**
 * `npm run sim`: the command line of the cluster simulator. The same seed and options print the same output.
 *
 * It prints the seed and options first, and for a violation the command that reproduces it. Exit codes: 0 no
 * violation (with --planted: every injected bug was found), 1 a violation or a missed bug, 2 wrong usage.
 *
 * Source: docs/internals/sim.md.
 */
import { closeSync, openSync, writeSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { hunt, huntSeedsMax, isCaught } from '../../tests/sim/hunt.ts'
import { planLastSecond, seedsPerMoment } from '../../tests/sim/last-second.ts'
import { type FaultName, faultNames } from '../../tests/sim/options.ts'
import { type Plant, plantNamed, plants } from '../../tests/sim/planted.ts'
import { type RunRequest, type RunResult, run } from '../../tests/sim/run.ts'
import { settlePromises } from '../../tests/sim/settle-promises.ts'
import { type BatchRecord, isBatchWorker, runBatches, serveBatches } from './batches.ts'

const help = `Usage: npm run --silent sim -- [--seed N] [--seeds K | --planted] [--plant NAME | --world NAME] [--minutes M]
       [--fault NAME]… [--last-second] [--history FILE] [--workers N] [--json]

Runs state nodes, servers and clients in one thread and virtual time under one seed, with everything that can go wrong
with clocks, network, disks and processes, and checks the list "What must never happen" of the design.

Options:
  --seed N          one run; default 1. The same seed gives the same run and the same output
  --seeds K         K runs, from --seed on; progress on standard error
  --minutes M       virtual minutes with faults; default 2
  --fault NAME      only this kind of fault (repeatable); "list" names them, "none" runs without faults
  --last-second     one failure in the last seconds of a lot, judged by bidders with the real client; ${seedsPerMoment} seeds in a
                    row try every role and kind of failure at one moment
  --blackouts       the whole cluster is down for minutes, hours and days as lots are about to close
  --lost-room       a sale's bidders vanish before its close; seven seeds in a row try every ending
  --planted         plants every known fault (or the one of --plant), one by one, and tries up to ${huntSeedsMax} seeds, from
                    --seed on, until one finds it; then plays that world without the fault, which must break
                    no rule
  --plant NAME      one run, or --seeds runs, with this planted fault; "list" names them
  --world NAME      the same worlds without it
  --history FILE    writes what clients asked and got, and the committed log, as JSON lines (docs/internals/sim.md)
  --workers N       seeds or planted faults at the same time; default: the number of processors
  --json            one line of JSON a record
  --help            this text
`

interface Options {
  readonly seed: number
  readonly seeds: number | undefined
  readonly minutes: number
  readonly faults: readonly FaultName[] | undefined
  readonly plant: Plant | undefined
  readonly world: Plant | undefined
  readonly isPlanted: boolean
  readonly isLastSecond: boolean
  readonly hasBlackouts: boolean
  readonly hasLostRoom: boolean
  readonly history: string | undefined
  readonly workers: number
  readonly json: boolean
}

let failRun: (error: unknown) => void = () => undefined
process.on('unhandledRejection', (error) => failRun(error))

async function main(): Promise<number> {
  let options: Options | undefined
  try {
    options = parse(process.argv.slice(2))
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
  if (options === undefined) return 0
  if (options.isPlanted) return await findPlanted(options)
  if (options.seeds !== undefined) return await runMany(options, options.seeds)
  return await runOne(options)
}

function parse(args: string[]): Options | undefined {
  const { values } = parseArgs({
    args,
    options: {
      seed: { type: 'string', default: '1' },
      seeds: { type: 'string' },
      minutes: { type: 'string' },
      fault: { type: 'string', multiple: true },
      planted: { type: 'boolean', default: false },
      'last-second': { type: 'boolean', default: false },
      blackouts: { type: 'boolean', default: false },
      'lost-room': { type: 'boolean', default: false },
      plant: { type: 'string' },
      world: { type: 'string' },
      history: { type: 'string' },
      workers: { type: 'string' },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) {
    process.stdout.write(help)
    return undefined
  }
  if (values.fault?.includes('list')) {
    process.stdout.write(`${faultNames.join('\n')}\n`)
    return undefined
  }
  const lines = plants.map(({ name, description }) => `${name.padEnd(38)}${description}\n`).join('')
  if (values.plant === 'list') {
    process.stdout.write(lines)
    return undefined
  }
  const named = (name: string | undefined): Plant | undefined => {
    const found = name === undefined ? undefined : plantNamed(name)
    if (name !== undefined && found === undefined)
      throw new Error(`there is no planted fault ${name}; there are:\n${lines}`)
    return found
  }
  if (values.plant !== undefined && values.world !== undefined)
    throw new Error('--plant runs with a planted fault and --world without it: give one of them')
  if (values.planted && (values.seeds ?? values.world ?? values.history ?? values.fault) !== undefined)
    throw new Error('--planted goes with --seed, --minutes and --plant alone')
  const isCalm = values.fault?.includes('none') === true
  for (const fault of isCalm ? [] : (values.fault ?? [])) {
    if (!faultNames.includes(fault as FaultName))
      throw new Error(`there is no fault ${fault}; there are: ${faultNames.join(', ')}`)
  }
  return {
    seed: integer(values.seed, '--seed'),
    seeds: values.seeds === undefined ? undefined : integer(values.seeds, '--seeds'),
    minutes: values.minutes === undefined ? 2 : positive(values.minutes, '--minutes'),
    faults: isCalm ? [] : (values.fault as FaultName[] | undefined),
    plant: named(values.plant),
    world: named(values.world),
    isPlanted: values.planted,
    isLastSecond: values['last-second'],
    hasBlackouts: values.blackouts,
    hasLostRoom: values['lost-room'],
    history: values.history,
    workers: Math.max(
      1,
      values.workers === undefined ? availableParallelism() : integer(values.workers, '--workers'),
    ),
    json: values.json,
  }
}

function integer(text: string, option: string): number {
  const value = Number(text)
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value))
    throw new Error(`${option} takes a number, not ${text}`)
  return value
}

function positive(text: string, option: string): number {
  const value = Number(text)
  if (!(value > 0 && value < 1e5)) throw new Error(`${option} takes minutes, not ${text}`)
  return value
}

function print(isJson: boolean, record: Record<string, unknown>, text: () => string): void {
  process.stdout.write(isJson ? `${JSON.stringify(record)}\n` : `${text()}\n`)
}

function again(
  { minutes, faults, hasBlackouts, hasLostRoom, isLastSecond, plant, world }: Options,
  seed: number,
): string {
  if (hasBlackouts) return `npm run --silent sim -- --blackouts --seed ${seed}`
  if (hasLostRoom) return `npm run --silent sim -- --lost-room --seed ${seed}`
  if (isLastSecond) return `npm run --silent sim -- --last-second --seed ${seed}`
  const named = faults?.length === 0 ? ['none'] : (faults ?? [])
  const rest = named.map((fault) => ` --fault ${fault}`).join('')
  const kind =
    plant !== undefined ? ` --plant ${plant.name}` : world !== undefined ? ` --world ${world.name}` : ''
  return `npm run --silent sim -- --seed ${seed} --minutes ${minutes}${kind}${rest}`
}

function play(request: Omit<RunRequest, 'settlePromises' | 'onFail'>): Promise<RunResult> {
  return run({
    ...request,
    settlePromises,
    onFail: (fail) => {
      failRun = fail
    },
  })
}

async function runOne(options: Options): Promise<number> {
  const { seed, minutes, json, history, faults, plant, world } = options
  const file = history === undefined ? undefined : openSync(history, 'w')
  const result = await play({
    seed,
    minutes,
    faults,
    plant,
    world,
    hasBlackouts: options.hasBlackouts,
    hasLostRoom: options.hasLostRoom,
    lastSecond: options.isLastSecond ? planLastSecond(seed) : undefined,
    ...(file === undefined ? {} : { writeHistory: (line) => writeSync(file, `${line}\n`) }),
    onOptions: (drawn) =>
      print(
        json,
        { event: 'start', seed, minutes, options: drawn },
        () => `seed ${seed}, ${minutes} virtual minutes\noptions ${JSON.stringify(drawn)}`,
      ),
  })
  if (file !== undefined) closeSync(file)
  const record = { event: 'end', ...result, ...(result.violation && { again: again(options, seed) }) }
  print(json, record, () => describe(result, again(options, seed)))
  return result.violation === null ? 0 : 1
}

function describe({ counts, violation, ...rest }: RunResult, command: string): string {
  const width = Math.max(0, ...Object.keys(counts).map((name) => name.length))
  const lines = Object.entries(counts).map(([name, count]) => `  ${name.padEnd(width)}  ${count}`)
  lines.push(
    `${rest.steps} steps, ${rest.entries} entries, state hash ${rest.stateHash} at ${rest.lastIndex}`,
  )
  if (violation === null) return [...lines, 'no violation'].join('\n')
  return [
    ...lines,
    `VIOLATION after ${violation.elapsedMs} virtual ms: ${violation.rule}: ${violation.facts}`,
    `again: ${command}`,
  ].join('\n')
}

/** The options that every batch gets. */
function shared({
  minutes,
  faults,
  hasBlackouts,
  hasLostRoom,
  isLastSecond,
  plant,
  world,
}: Options): string[] {
  const args = ['--minutes', String(minutes)]
  if (hasBlackouts) args.push('--blackouts')
  if (hasLostRoom) args.push('--lost-room')
  if (isLastSecond) args.push('--last-second')
  for (const fault of faults?.length === 0 ? ['none'] : (faults ?? [])) args.push('--fault', fault)
  if (plant !== undefined) args.push('--plant', plant.name)
  if (world !== undefined) args.push('--world', world.name)
  return args
}

async function runMany(options: Options, count: number): Promise<number> {
  const { seed: first, minutes, json, workers } = options
  const totals = new Map<string, number>()
  let violations = 0
  print(json, { event: 'start', seed: first, seeds: count, minutes }, () => {
    return `seeds ${first} to ${first + count - 1}, ${minutes} virtual minutes each`
  })
  const onRecord = (record: Record<string, unknown>): void => {
    if (record['event'] === 'violation') {
      violations += 1
      const { seed, rule, facts, again } = record
      print(json, record, () => `VIOLATION with seed ${seed}: ${rule}: ${facts}\nagain: ${again}`)
    }
    if (record['event'] !== 'end') return
    for (const [name, times] of Object.entries(record['counts'] as Record<string, number>))
      totals.set(
        name,
        name.includes('longest') ? Math.max(totals.get(name) ?? 0, times) : (totals.get(name) ?? 0) + times,
      )
  }
  if (workers === 1) await playSeeds(options, count, onRecord)
  else {
    const batches = Array.from({ length: count }, (_, at) => [
      ...shared(options),
      '--seed',
      String(first + at),
    ])
    await runBatches({ script: 'scripts/fuzz/sim.ts', batches, workers, onRecord })
  }
  const counts = Object.fromEntries([...totals].sort(([a], [b]) => (a < b ? -1 : 1)))
  print(json, { event: 'end', seeds: count, minutes, counts, violations }, () => {
    return `${count} runs, ${violations} violations\n${JSON.stringify(counts)}`
  })
  return violations === 0 ? 0 : 1
}

/** Plays seeds one after the other in this process. */
async function playSeeds(
  options: Options,
  count: number,
  onRecord: (record: Record<string, unknown>) => void,
): Promise<void> {
  const { seed: first, minutes, faults, plant, world } = options
  for (let seed = first; seed < first + count; seed++) {
    const lastSecond = options.isLastSecond ? planLastSecond(seed) : undefined
    const { violation, steps, stateHash, counts } = await play({
      seed,
      minutes,
      faults,
      plant,
      world,
      lastSecond,
      hasBlackouts: options.hasBlackouts,
      hasLostRoom: options.hasLostRoom,
    })
    process.stderr.write(`seed ${seed}: ${steps} steps, ${stateHash} ${violation?.rule ?? 'ok'}\n`)
    if (violation !== null) onRecord({ event: 'violation', seed, ...violation, again: again(options, seed) })
    onRecord({ event: 'end', counts })
  }
}

async function findPlanted(options: Options): Promise<number> {
  const { json, workers, seed } = options
  const wanted = options.plant === undefined ? plants : [options.plant]
  let missed = 0
  const onRecord = (record: Record<string, unknown>): void => {
    if (record['event'] !== 'planted') return
    if (record['found'] !== true) missed += 1
    print(json, record, () => describePlanted(record))
  }
  if (workers === 1 || wanted.length === 1) {
    for (const plant of wanted) onRecord(await findOne(options, plant))
  } else {
    const batches = wanted.map((plant) => [
      ...shared({ ...options, plant }),
      '--planted',
      '--seed',
      String(seed),
    ])
    await runBatches({ script: 'scripts/fuzz/sim.ts', batches, workers, onRecord })
  }
  print(
    json,
    { event: 'end', planted: wanted.length, missed },
    () => `${wanted.length} planted, ${missed} missed`,
  )
  return missed === 0 ? 0 : 1
}

async function findOne(options: Options, plant: Plant): Promise<Record<string, unknown>> {
  const { seed, minutes } = options
  const result = await hunt({ plant, seed, minutes, play })
  const { tried, found, without } = result
  return {
    event: 'planted',
    name: plant.name,
    found: isCaught(result),
    seed: found?.seed ?? null,
    tried,
    rule: found?.violation?.rule ?? null,
    elapsedMs: found?.violation?.elapsedMs ?? null,
    again: found === undefined ? null : again({ ...options, plant }, found.seed),
    without: without?.violation ?? null,
  }
}

function describePlanted(record: Record<string, unknown>): string {
  const { name, found, seed, tried, rule, without, again } = record
  if (seed === null) return `${name}: MISSED by ${tried} seeds`
  const what = `${name}: found by seed ${seed} (${rule})`
  if (found === true) return `${what}, and that world breaks no rule without it`
  const violation = without as { rule: string; facts: string } | null
  const world = String(again).replace('--plant', '--world')
  return `${what}, but WITHOUT IT TOO: ${violation?.rule}: ${violation?.facts}\nagain: ${world}`
}

/** Runs one seed, or the search for one injected bug. */
async function runBatch(args: string[]): Promise<readonly BatchRecord[]> {
  const options = parse(args) as Options
  if (options.isPlanted) return [await findOne(options, options.plant as Plant)]
  const records: BatchRecord[] = []
  await playSeeds(options, 1, (record) => records.push(record))
  return records
}

if (isBatchWorker) serveBatches(runBatch)
else process.exitCode = await main()
