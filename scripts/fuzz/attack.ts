/**
 * Runs the security test cases against a local server: `npm run --silent attack -- --json [POINT…]`, or `… --
 * fuzz --minutes 10`. Needs `npm run build`.
 *
 * Each file in `tests/security/cases/` is one case. It exports `attack` (see tests/security/attack.ts) and
 * produces one line of output. To add a case, add a file. Cases run one at a time, each with its own
 * processes, so that the memory reported belongs to that case.
 *
 * Exit codes: 0 nothing broke, 1 something did, 2 wrong usage.
 */
import { readdirSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { type Attack, type AttackReport, Scene } from '../../tests/security/attack.ts'
import { type FuzzReport, type FuzzSample, fuzz } from '../../tests/security/fuzz.ts'

const folder = new URL('../../tests/security/cases/', import.meta.url)

const help = `Usage: npm run --silent attack -- [POINT…] [--json]
       npm run --silent attack -- fuzz [--minutes N] [--seed N] [--json]

Plays attacks against real processes on this machine (needs npm run build); all of them unless points are named.
fuzz sends everything that a stranger can send, and prints the memory of each process after garbage collections.

Options:
  --json       one line of JSON an attack: held, what broke, what was measured, memory before and after; then the end
  --minutes N  how long to fuzz (default 10)
  --seed N     of the fuzz (default: by the clock)
  --help       this text

Exit codes: 0 nothing broke, 1 something did, 2 wrong usage. Where the server is known to fall short, as the
documentation says, a point has neither held nor broken.
`

async function attacks(): Promise<readonly Attack[]> {
  const names = readdirSync(folder)
  const modules = await Promise.all(
    names.map((name) => import(new URL(name, folder).href) as Promise<{ readonly attack: Attack }>),
  )
  return modules.map(({ attack }) => attack).sort((a, b) => a.point - b.point)
}

function describe({ point, title, held, broken, known, facts, memoryMiB, ms }: AttackReport): string {
  const measured = Object.entries(facts).map(([name, value]) => `${name} ${value}`)
  const memory = `memory ${memoryMiB.before} to ${memoryMiB.after} MiB`
  const outcome = held ? 'held  ' : broken.length > 0 ? 'BROKEN' : 'known '
  const line = `${outcome} ${point}: ${title} (${[...measured, memory, `${ms} ms`].join(', ')})`
  return [line, ...[...broken, ...known].map((sentence) => `       ${sentence}`)].join('\n')
}

function describeSample({ process: name, s, ...memory }: FuzzSample): string {
  const { rssMiB, privateMiB, freeMiB, heapMiB, externalMiB } = memory
  return `${s} s ${name}: rss ${rssMiB}, private ${privateMiB}, heap ${heapMiB} (${freeMiB} more free), external ${externalMiB} MiB`
}

function describeFuzz({ held, minutes, seed, visits, servedMsMost, growth, broken }: FuzzReport): string {
  const visitors = Object.entries(visits).map(([sort, count]) => `${sort} ${count}`)
  return [
    `${held ? 'held  ' : 'BROKEN'} fuzz of ${minutes} minutes, seed ${seed} (${visitors.join(', ')})`,
    `       an auction, a token and a bid took at most ${servedMsMost} ms`,
    ...growth.map(
      ({ process: name, keptMiB, livePerMinute, privatePerMinute }) =>
        `       ${name}: kept ${keptMiB.toFixed(1)} MiB; a minute ${livePerMinute.toFixed(2)} live, ` +
        `${privatePerMinute.toFixed(2)} private`,
    ),
    ...broken.map((sentence) => `       ${sentence}`),
  ].join('\n')
}

async function playFuzz(minutes: number, seed: number, isJson: boolean): Promise<number> {
  const print = (value: object, text: string): void => {
    process.stdout.write(`${isJson ? JSON.stringify(value) : text}\n`)
  }
  const report = await fuzz({
    minutes,
    seed,
    everyMs: Math.min(15_000, minutes * 10_000),
    note: (sample) => print(sample, describeSample(sample)),
  })
  print(report, describeFuzz(report))
  return report.held ? 0 : 1
}

function positive(text: string, what: string): number {
  const value = Number(text)
  if (!Number.isFinite(value) || value <= 0) throw new Error(`--${what} must be a number above 0`)
  return value
}

async function main(): Promise<number> {
  let chosen: readonly Attack[]
  let isJson: boolean
  let fuzzing: { readonly minutes: number; readonly seed: number } | undefined
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        json: { type: 'boolean', default: false },
        help: { type: 'boolean', default: false },
        minutes: { type: 'string', default: '10' },
        seed: { type: 'string', default: String(Date.now() % 1_000_000) },
      },
    })
    if (values.help) {
      process.stdout.write(help)
      return 0
    }
    if (positionals[0] === 'fuzz' && positionals.length === 1)
      fuzzing = { minutes: positive(values.minutes, 'minutes'), seed: positive(values.seed, 'seed') }
    const all = fuzzing === undefined ? await attacks() : []
    for (const point of fuzzing === undefined ? positionals : [])
      if (!all.some((attack) => String(attack.point) === point))
        throw new Error(`there is no attack ${point}`)
    chosen = all.filter(({ point }) => positionals.length === 0 || positionals.includes(String(point)))
    isJson = values.json
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
  if (fuzzing !== undefined) return await playFuzz(fuzzing.minutes, fuzzing.seed, isJson)
  const broken: number[] = []
  const known: number[] = []
  for (const attack of chosen) {
    const report = await new Scene().play(attack)
    process.stdout.write(`${isJson ? JSON.stringify(report) : describe(report)}\n`)
    if (report.broken.length > 0) broken.push(report.point)
    else if (!report.held) known.push(report.point)
  }
  const held = chosen.length - broken.length - known.length
  const end = { event: 'end', attacks: chosen.length, held, broken, known }
  const which = [
    broken.length === 0 ? '' : `; broken: ${broken.join(', ')}`,
    known.length === 0 ? '' : `; known to fall short: ${known.join(', ')}`,
  ].join('')
  process.stdout.write(`${isJson ? JSON.stringify(end) : `${end.held} of ${end.attacks} held${which}`}\n`)
  return broken.length === 0 ? 0 : 1
}

process.exit(await main())
