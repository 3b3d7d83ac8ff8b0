/**
 * `npm run --silent tool -- experiments NAME`: runs an experiment, and prints its result.
 *
 * Exit codes: 0 measured, 1 it failed, 2 wrong usage.
 */
import { parseArgs } from 'node:util'
import { asJson } from '../report.ts'

const help = `Usage: npm run --silent tool -- experiments consumers | replicas [options]

  consumers   1,000 and 10,000 confirmations through the FIFO queue by one consumer and by ten (38 minutes)
  replicas    orders through 1, 2, 4 and 12 servers on three state nodes (8 minutes; needs a build)

Options:
  --most N      leaves out runs with more confirmations, or more orders per minute
  --seconds N   for replicas: how long each rate takes (20)
  --help        this text

It prints one line of JSON, in the form that bench/results/ holds. Exit codes: 0 measured, 1 it failed, 2 wrong usage.\n`

const experiments = {
  consumers: async (options: Options) => await (await import('./consumers.ts')).consumers(options.most),
  replicas: async (options: Options) =>
    await (await import('./replicas.ts')).replicas(options.seconds, options.most),
}

interface Options {
  readonly most?: number | undefined
  readonly seconds?: number | undefined
}

function numberOf(text: string | undefined): number | undefined {
  if (text !== undefined && !/^[1-9]\d{0,5}$/.test(text)) throw new Error(`${text} is no number from 1 on`)
  return text === undefined ? undefined : Number(text)
}

async function main(): Promise<number> {
  let options: Options
  let name: keyof typeof experiments
  try {
    const { positionals, values } = parseArgs({
      allowPositionals: true,
      options: {
        most: { type: 'string' },
        seconds: { type: 'string' },
        help: { type: 'boolean', default: false },
      },
    })
    if (values.help) {
      process.stdout.write(help)
      return 0
    }
    const [asked = ''] = positionals
    if (positionals.length !== 1 || !Object.hasOwn(experiments, asked)) throw new Error('which experiment?')
    name = asked as keyof typeof experiments
    options = { most: numberOf(values.most), seconds: numberOf(values.seconds) }
    const least = name === 'replicas' ? 10_000 : 1_000
    if (options.most !== undefined && options.most < least) throw new Error(`--most is at least ${least}`)
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
  const line = asJson(
    { name },
    await experiments[name](options),
    ['experiments', ...process.argv.slice(2)],
    'tool',
  )
  process.stdout.write(`${line}\n`)
  return 0
}

process.exit(await main())
