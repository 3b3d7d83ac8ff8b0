/**
 * `npm run --silent tool -- experiments NAME`: runs an experiment, and prints its result.
 *
 * Exit codes: 0 measured, 1 it failed, 2 wrong usage.
 */
import { parseArgs } from 'node:util'
import { asJson } from '../report.ts'

const help = `Usage: npm run --silent tool -- experiments consumers | replicas [options]

  consumers   1,000 notifications per minute through the FIFO queue, by one consumer and by ten (90 seconds)
  replicas    1,000 and 10,000 orders per minute through one server and through twelve (18 minutes; needs a build)

Options:
  --seconds N   how long each run of consumers takes (30), or the light load of replicas (300)
  --help        this text

It prints one line of JSON, in the form that bench/results/ holds. Exit codes: 0 measured, 1 it failed, 2 wrong usage.\n`

const experiments = {
  consumers: async (options: Options) => await (await import('./consumers.ts')).consumers(options.seconds),
  replicas: async (options: Options) => await (await import('./replicas.ts')).replicas(options.seconds),
}

interface Options {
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
    options = { seconds: numberOf(values.seconds) }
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
