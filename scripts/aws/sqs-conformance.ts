/**
 * `npm run tool -- sqs:conformance`: checks that SQS endpoints behave as Martillo expects.
 *
 * By default it checks the tests' emulator, ElasticMQ and moto. It removes its queues and processes
 * afterwards. Exit codes: 0 only the differences listed in tests/e2e/sqs/README.md, 1 other differences, 2
 * wrong usage.
 */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { conformanceOf } from '../../tests/e2e/sqs/conformance.ts'
import { foreignEndpoints } from '../../tests/e2e/sqs/foreign-endpoints.ts'
import type { SqsEndpoint } from '../../tests/e2e/sqs/tried-queue.ts'
import { startLocalQueue } from '../../tests/support/local-queue.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'

const help = `Usage: npm run --silent tool -- sqs:conformance [--endpoint URL | --aws] [--region NAME] [--slow] [--json]

Makes FIFO queues at an endpoint that speaks the protocol of SQS, tries what Martillo relies on, and removes them.

Options:
  --endpoint URL  this one; credentials are those that the AWS SDK finds, or any
  --aws           Amazon's own: it costs what a few hundred requests cost
  --region NAME   default: AWS_REGION, or us-east-1
  --slow          also what takes more than five minutes
  --json          one line of JSON a behaviour
  --help          this text
Without --endpoint and --aws: the endpoint of this project's tests, and ElasticMQ and moto, which it installs into a temporary
folder (needs Maven and Java, and Python).`

interface Options {
  readonly endpoint?: string
  readonly aws: boolean
  readonly region: string
  readonly slow: boolean
  readonly json: boolean
}

function parse(): Options | undefined {
  const { values } = parseArgs({
    options: {
      endpoint: { type: 'string' },
      aws: { type: 'boolean', default: false },
      region: { type: 'string', default: process.env['AWS_REGION'] ?? 'us-east-1' },
      slow: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return undefined
  if (values.endpoint !== undefined && !URL.canParse(values.endpoint))
    throw new Error(`--endpoint takes the address of an endpoint, not ${values.endpoint}`)
  if (values.endpoint !== undefined && values.aws) throw new Error('--endpoint and --aws exclude each other')
  return values
}

/** Prints a line for each behaviour; resolves with how many were not as expected. */
async function tryEndpoint(
  name: string,
  endpoint: SqsEndpoint,
  differs: readonly string[],
  { json, slow }: Options,
): Promise<number> {
  let unexpected = 0
  await conformanceOf(endpoint, {
    withSlow: slow,
    onResult({ difference, name: behaviour, text }) {
      const isKnown = differs.includes(behaviour)
      if ((difference !== undefined) !== isKnown) unexpected++
      if (json)
        return console.log(
          JSON.stringify({ event: 'behaviour', endpoint: name, behaviour, text, difference }),
        )
      const verdict = difference === undefined ? 'ok' : isKnown ? 'differs, known' : 'DIFFERS'
      const seen = difference === undefined ? '' : `\n${' '.repeat(18)}seen: ${difference}`
      console.log(`${verdict.padEnd(16)}${name.padEnd(15)} ${behaviour.padEnd(21)} ${text}${seen}`)
    },
  })
  return unexpected
}

async function tryAll(options: Options): Promise<number> {
  const local = await startLocalQueue()
  let unexpected = await tryEndpoint('fauxqs', local, [], options).finally(() => local.stop())
  const folder = temporaryFolder()
  try {
    for (const { differs, name, start } of foreignEndpoints) {
      if (!options.json) console.error(`installing ${name}…`)
      const endpoint = await start(join(folder, name))
      if (endpoint === undefined) console.log(`LEFT OUT: ${name} cannot be installed here`)
      else unexpected += await tryEndpoint(name, endpoint, differs, options).finally(() => endpoint.stop())
    }
  } finally {
    removeFolder(folder)
  }
  return unexpected
}

let options: Options | undefined
try {
  options = parse()
} catch (error) {
  console.error(`sqs:conformance: ${(error as Error).message}; --help lists the options`)
  process.exit(2)
}
if (options === undefined) {
  console.log(help)
  process.exit(0)
}
const { aws, endpoint, region } = options
const credentials =
  process.env['AWS_ACCESS_KEY_ID'] === undefined && process.env['AWS_PROFILE'] === undefined
    ? { credentials: { accessKeyId: 'none', secretAccessKey: 'none' } }
    : {}
const unexpected = aws
  ? await tryEndpoint('aws', { region }, [], options)
  : endpoint === undefined
    ? await tryAll(options)
    : await tryEndpoint(new URL(endpoint).host, { endpoint, region, ...credentials }, [], options)
process.exit(unexpected === 0 ? 0 : 1)
