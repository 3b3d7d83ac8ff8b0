/**
 * `npm run mutants`: mutation testing of the code that keeps acknowledged bids safe.
 *
 * It makes small changes to the log writer, the disk log, pending commands, the fast election, and Raft's
 * voting, commit and read paths. It then runs the unit tests, the Raft fuzzer and the simulator on each
 * mutant. If a mutant survives, either a test is missing or the mutant is equivalent and accepted.ts must say
 * why.
 *
 * Mutants are written to a temporary copy, never to the checkout. Exit codes: 0 no unexplained survivors, 1
 * some, 2 wrong usage.
 */
import { cpSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { Random } from '../../lib/runtime/random.ts'
import { type Accepted, accepted, isAbout, lineOf } from './accepted.ts'
import { type Check, Checker, checksOf } from './checks.ts'
import { type Mutant, mutantsOf, mutated } from './mutate.ts'

const root = join(import.meta.dirname, '../..')

const writerFiles = [
  'state-cluster/replica/log-writer.ts',
  'state-cluster/replica/pending-commands.ts',
  'state-cluster/replica/fast-election.ts',
  'state-cluster/storage/disk-log.ts',
]
const coreFiles = ['campaign', 'candidate', 'follower', 'leader', 'log', 'quorum', 'read-only', 'step'].map(
  (name) => `state-cluster/raft/${name}.ts`,
)

const help = `Usage: npm run --silent mutants -- [--file PATH]… [--set writer|core|all] [--sample N] [--workers N] [--quick] [--json]

Changes the code that keeps acknowledged bids in small ways, one at a time, and runs unit tests, the random driver of
the Raft core and the simulator on each. What passes all of them is alive, and is printed. Takes ten minutes or more.

Options:
  --file PATH   mutate this file; may be given again
  --set NAME    writer (default): ${writerFiles.map((file) => file.split('/').at(-1)).join(', ')};
                core: voting, commit and read paths of Raft; all: both
  --sample N    only N mutants of all, drawn with --seed (default: all)
  --seed N      of the sample; default 1
  --workers N   mutants at the same time; default: half of the processors
  --quick       run the nearest tests alone: what lives may still be killed by the driver or the simulator
  --json        one line of JSON a record: {"event":"alive"|"end", …}
  --help        this text

Exit code: 0 none alive without a reason in scripts/mutants/accepted.ts, 1 some are, 2 wrong usage.
`

interface Job {
  readonly file: string
  readonly source: string
  readonly mutant: Mutant
}

interface Result extends Job {
  /** The check that killed the mutant. Undefined if it survived. */
  readonly killedBy: string | undefined
  readonly accepted: Accepted | undefined
}

interface Options {
  readonly files: readonly string[]
  readonly sample: number | undefined
  readonly seed: number
  readonly workers: number
  readonly quick: boolean
  readonly json: boolean
}

function optionsOf(): Options | 'help' {
  const { values } = parseArgs({
    options: {
      file: { type: 'string', multiple: true, default: [] },
      set: { type: 'string', default: 'writer' },
      sample: { type: 'string' },
      seed: { type: 'string', default: '1' },
      workers: { type: 'string', default: String(Math.max(1, availableParallelism() >> 1)) },
      quick: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return 'help'
  const sets: Record<string, readonly string[]> = {
    writer: writerFiles,
    core: coreFiles,
    all: [...writerFiles, ...coreFiles],
  }
  const files = values.file.length > 0 ? values.file : sets[values.set]
  if (files === undefined) throw new TypeError(`no set ${values.set}: writer, core or all`)
  const number = (name: string, text: string): number => {
    if (!/^[1-9]\d{0,5}$/.test(text))
      throw new TypeError(`--${name} must be a whole number from 1, not ${text}`)
    return Number(text)
  }
  return {
    files: files.map((file) => relative(root, join(root, file))),
    sample: values.sample === undefined ? undefined : number('sample', values.sample),
    seed: number('seed', values.seed),
    workers: number('workers', values.workers),
    quick: values.quick,
    json: values.json,
  }
}

const isFor = ({ file, mutant, source }: Job, one: Accepted): boolean =>
  one.file === file && isAbout(one, source, mutant)

function jobsOf({ files, sample, seed }: Options): Job[] {
  const all = files.flatMap((file) => {
    const source = readFileSync(join(root, file), 'utf8')
    return mutantsOf(source).map((mutant) => ({ file, source, mutant }))
  })
  const stale = accepted.filter((one) => files.includes(one.file) && !all.some((job) => isFor(job, one)))
  if (stale.length > 0) {
    throw new TypeError(`accepted.ts names what is not there: ${JSON.stringify(stale, undefined, 2)}`)
  }
  if (sample === undefined || sample >= all.length) return all
  const random = new Random(seed)
  const drawn = new Set<Job>()
  while (drawn.size < sample) drawn.add(all[random.below(all.length)] as Job)
  return all.filter((job) => drawn.has(job))
}

type Checks = (root: string, file: string) => readonly Check[]

/** A copy of the checkout, and what runs checks over it. */
interface Copy {
  readonly folder: string
  readonly checker: Checker
}

const keyOf = ({ tests, args }: Check): string => [...(tests ?? []), ...(args ?? [])].join(' ')

/** A copy of the checkout in which files may be changed. */
function copyOf(folder: string): string {
  const left = new Set(['node_modules', '.git', 'dist', 'data'])
  cpSync(root, folder, {
    recursive: true,
    filter: (path) => !left.has(relative(root, path).split('/')[0] as string),
  })
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  return folder
}

/** How long each check takes without a mutant, in ms, by `keyOf`. */
type Baselines = Map<string, number>

/**
 * Times a check without a mutant. This is done on first use, because few mutants reach the slow checks.
 * Throws if the check fails, because it could then say nothing about a mutant.
 */
async function baselineOf({ checker }: Copy, check: Check, path: string, known: Baselines): Promise<number> {
  const beganMs = performance.now()
  const outcome = await checker.run(check, path, 600_000)
  if (outcome !== 'passed') throw new TypeError(`without a mutant, ${check.name} of ${path} ${outcome}`)
  const tookMs = performance.now() - beganMs
  known.set(keyOf(check), tookMs)
  process.stderr.write(`${check.name}, without a mutant: ${Math.round(tookMs)} ms\n`)
  return tookMs
}

const isAccepted = (job: Job): boolean => accepted.some((one) => isFor(job, one))

async function killerOf(
  copy: Copy,
  job: Job,
  checks: Checks,
  baselines: Baselines,
): Promise<string | undefined> {
  const path = join(copy.folder, job.file)
  const all = checks(copy.folder, job.file)
  // A mutant that accepted.ts lists is known to pass every check, so only the nearest tests run, to see whether that
  // still holds.
  for (const check of isAccepted(job) ? all.slice(0, 1) : all) {
    const tookMs = baselines.get(keyOf(check)) ?? (await baselineOf(copy, check, path, baselines))
    writeFileSync(path, mutated(job.source, job.mutant))
    const outcome = await copy.checker
      .run(check, path, 10_000 + 5 * tookMs)
      .finally(() => writeFileSync(path, job.source))
    if (outcome !== 'passed') return outcome === 'failed' ? check.name : `${check.name}, timed out`
  }
  return undefined
}

function describe({ file, mutant }: Job): string {
  const short = (text: string): string => text.replace(/\s+/g, ' ').slice(0, 100) || '(nothing)'
  return `${file}:${mutant.line}  ${short(mutant.before)}  →  ${short(mutant.after)}`
}

/** Works through the jobs, `workers` at a time, each in a copy of its own. */
async function test(jobs: readonly Job[], options: Options, scratch: string): Promise<Result[]> {
  const copies = Array.from({ length: options.workers }, (_, at): Copy => {
    const folder = copyOf(join(scratch, String(at)))
    return { folder, checker: new Checker(folder) }
  })
  try {
    return await testIn(copies, jobs, options)
  } finally {
    for (const { checker } of copies) checker.close()
  }
}

async function testIn(copies: readonly Copy[], jobs: readonly Job[], options: Options): Promise<Result[]> {
  const checks: Checks = options.quick ? (...place) => checksOf(...place).slice(0, 1) : checksOf
  const results: Result[] = []
  const left = [...jobs]
  const work = async (copy: Copy): Promise<void> => {
    // Baselines are per copy, because the first run of a check in a copy compiles and takes longest.
    const baselines: Baselines = new Map()
    for (let job = left.shift(); job !== undefined; job = left.shift()) {
      const killedBy = await killerOf(copy, job, checks, baselines)
      const result = { ...job, killedBy, accepted: accepted.find((one) => isFor(job as Job, one)) }
      results.push(result)
      if (killedBy === undefined && !options.json) console.log(`alive  ${describe(job)}`)
      if (killedBy === undefined && options.json) console.log(JSON.stringify(recordOf(result)))
      process.stderr.write(`${results.length}/${jobs.length} ${killedBy ?? 'alive'}  ${describe(job)}\n`)
    }
  }
  await Promise.all(copies.map(work))
  return results
}

function recordOf({ file, mutant, accepted: reason, ...job }: Result): object {
  const { line, before, after } = mutant
  return {
    event: 'alive',
    file,
    line,
    text: lineOf(job.source, mutant),
    before,
    after,
    reason: reason?.reason,
  }
}

function summary(results: readonly Result[]): object {
  const alive = results.filter(({ killedBy }) => killedBy === undefined)
  const killedBy: Record<string, number> = {}
  for (const { killedBy: by } of results) if (by !== undefined) killedBy[by] = (killedBy[by] ?? 0) + 1
  return {
    event: 'end',
    made: results.length,
    killed: results.length - alive.length,
    killedBy,
    aliveWithReason: alive.filter((one) => one.accepted !== undefined).length,
    alive: alive.filter((one) => one.accepted === undefined).length,
    acceptedButKilled: results.filter((one) => one.accepted && one.killedBy !== undefined).map(describe),
  }
}

async function main(): Promise<number> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'martillo-mutants-'))
  try {
    const options = optionsOf()
    if (options === 'help') {
      process.stdout.write(help)
      return 0
    }
    const results = await test(jobsOf(options), options, scratch.path)
    const end = summary(results)
    console.log(options.json ? JSON.stringify(end) : end)
    return results.some((one) => one.killedBy === undefined && one.accepted === undefined) ? 1 : 0
  } catch (error) {
    process.stderr.write(`mutants: ${error instanceof Error ? error.message : String(error)}\n\n${help}`)
    return 2
  }
}

process.exitCode = await main()
