/**
 * `npm run --silent chaos -- DRILL …`: runs chaos tests ("drills"). Needs `npm run build`.
 *
 * A drill starts a deployment of real processes, breaks it under load, and audits it from outside. All
 * processes are killed on exit or Ctrl-C. The help lists the exit codes.
 */
import { parseArgs } from 'node:util'
import { type DrillOptions, splitMisses, summaryOf } from '../../tests/chaos/drill.ts'
import { drills } from '../../tests/chaos/index.ts'
import { failureKinds } from '../../tests/chaos/last-second.ts'

const help = `Usage: npm run --silent chaos -- DRILL… [--runs N | --minutes M] [--seed S] [--json]

Starts real processes on this machine (needs npm run build), breaks them while bidders bid, and audits from outside.

${drills.map(({ name, description }) => `  ${name.padEnd(24)}${description}`).join('\n')}

Options:
  --runs N      how often each fault is made
  --minutes M   how long, for all
  --auctions N  how many there are at the beginning, for lag, stall and notifications; how many lots, for sale
  --clients N   how many there are, for dutch and notifications
  --bids N      how many there are, for sealed
  --orders N    how many there are, for after-sale
  --processes N for after-sale: processes for each service; with 2 or more, some are also added, paused and removed
  --bus NAME    for after-sale: amqp, pulsar or direct; default: amqp if RabbitMQ is installed, and direct for after-sale-desk
  --events N    how long their history is; lag at full size: --auctions 100000 --events 10000000
  --past DIR    where what they need of that is kept, for the next run: 10 million events take minutes to make
  --release V   for last-second: runs a kept release, such as 0.13.0, instead of the build
  --failure F   for last-second: only this kind of failure (repeatable): ${failureKinds.join(', ')}
  --seed S      of all chance; default: drawn and printed
  --json        one line of JSON a drill: counts, what clients saw in ms, limits that were missed, findings
  --help        this text

Exit codes: 0 passed, 1 something was lost or wrong, 2 wrong usage, 3 all was correct but too slow.
`

const stopping = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => {
    stopping.abort()
    // A second signal exits immediately, which also kills the children.
    process.once(signal, () => process.exit(130))
  })

function number(text: string | undefined, option: string): number | undefined {
  if (text === undefined) return undefined
  const value = Number(text)
  if (!(value > 0 && Number.isFinite(value))) throw new Error(`${option} takes a number, not ${text}`)
  return value
}

async function main(): Promise<number> {
  let isJson: boolean
  let chosen: readonly (typeof drills)[number][]
  let runs: number | undefined
  let minutes: number | undefined
  let past: Pick<
    DrillOptions,
    | 'auctions'
    | 'bids'
    | 'bus'
    | 'clients'
    | 'events'
    | 'orders'
    | 'processes'
    | 'pastFolder'
    | 'release'
    | 'failures'
  >
  let seed: number
  try {
    const parsed = parseArgs({
      allowPositionals: true,
      options: {
        runs: { type: 'string' },
        minutes: { type: 'string' },
        seed: { type: 'string' },
        auctions: { type: 'string' },
        bids: { type: 'string' },
        clients: { type: 'string' },
        events: { type: 'string' },
        orders: { type: 'string' },
        processes: { type: 'string' },
        bus: { type: 'string' },
        past: { type: 'string' },
        release: { type: 'string' },
        failure: { type: 'string', multiple: true },
        json: { type: 'boolean', default: false },
        help: { type: 'boolean', default: false },
      },
    })
    const { values } = parsed
    isJson = values.json
    if (values.help) {
      process.stdout.write(help)
      return 0
    }
    if (parsed.positionals.length === 0) throw new Error('which drill?')
    chosen = parsed.positionals.map((name) => {
      const drill = drills.find((known) => known.name === name)
      if (drill === undefined) throw new Error(`there is no drill ${name}`)
      return drill
    })
    runs = number(values.runs, '--runs')
    minutes = number(values.minutes, '--minutes')
    const { bus } = values
    if (bus !== undefined && bus !== 'amqp' && bus !== 'pulsar' && bus !== 'direct')
      throw new Error('--bus takes amqp, pulsar or direct')
    past = {
      bus,
      auctions: number(values.auctions, '--auctions'),
      bids: number(values.bids, '--bids'),
      clients: number(values.clients, '--clients'),
      events: number(values.events, '--events'),
      orders: number(values.orders, '--orders'),
      processes: number(values.processes, '--processes'),
      pastFolder: values.past,
      release: values.release,
      failures: values.failure,
    }
    if (values.failure?.some((kind) => !failureKinds.includes(kind)))
      throw new Error(`--failure takes one of: ${failureKinds.join(', ')}`)
    if (!Number.isInteger(past.processes ?? 1)) throw new Error('--processes takes a whole number')
    seed = Math.floor(number(values.seed, '--seed') ?? 1 + Math.random() * 1e6)
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
  let exitCode = 0
  for (const drill of chosen) {
    if (stopping.signal.aborted) return 1
    const note = (text: string): void => void process.stderr.write(`${drill.name}: ${text}\n`)
    note(`seed ${seed}`)
    const report = await drill.run({ ...past, runs, minutes, seed, note, signal: stopping.signal })
    const { isOnlySlow, slow } = splitMisses(report)
    process.stdout.write(`${isJson ? JSON.stringify({ ...report, slow }) : summaryOf(report)}\n`)
    if (!report.passed && exitCode !== 1) exitCode = isOnlySlow ? 3 : 1
  }
  return exitCode
}

try {
  process.exit(await main())
} catch (error) {
  process.stderr.write(`${stopping.signal.aborted ? 'stopped' : (error as Error).stack}\n`)
  process.exit(1)
}
