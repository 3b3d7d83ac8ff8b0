/**
 * `npm run tool -- jmeter`: runs the JMeter plan against a new local cluster.
 *
 * JMeter exits with 0 even if requests fail, so this reads its results. Source: docs/operating/cluster.md.
 */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Command } from 'commander'
import { parse } from 'csv-parse/sync'
import { spreadOf } from '../../bench/report.ts'
import { TestCluster } from '../../tests/support/cluster.ts'
import { collect, root, succeeded } from '../../tests/support/processes.ts'

type Sample = Readonly<
  Record<'timeStamp' | 'elapsed' | 'label' | 'success' | 'responseCode' | 'failureMessage', string>
>

/** The number of requests, by their label in the plan. */
const expectedCounts = { Order: 10_000, 'Sequential call': 1_000, 'Parallel call': 100, 'Check the book': 1 }

new Command('npm run tool -- jmeter')
  .description(
    'Runs the JMeter plan against three state nodes and a server on loopback. Needs a build and jmeter.',
  )
  .parse()

async function runPlan({ folder, serverUrls }: TestCluster): Promise<readonly Sample[]> {
  const plan = ['-n', '-t', join(root, 'bench/jmeter/martillo.jmx'), '-l', 'results.jtl']
  // The last property turns off JMeter's UDP port for shutdown commands.
  const properties = [
    `-Jurl=${serverUrls[0]}`,
    '-JtokenFile=server-1/operator.token',
    '-Jjmeterengine.nongui.port=0',
  ]
  const child = spawn('jmeter', [...plan, ...properties], { cwd: folder })
  child.on('error', ({ message }) =>
    process.stderr.write(`Install JMeter and put it on the PATH (${message}).\n`),
  )
  succeeded(await collect(child).exit)
  return parse<Sample>(readFileSync(join(folder, 'results.jtl')), { columns: true })
}

const cluster = await TestCluster.open({ servers: 1 })
try {
  const samples = await runPlan(cluster)
  const errors = samples
    .filter(({ success }) => success !== 'true')
    .map(({ failureMessage, label, responseCode }) => `${label}: ${responseCode} ${failureMessage}`)
  for (const [label, expected] of Object.entries(expectedCounts)) {
    const own = samples.filter((sample) => sample.label === label)
    if (own.length !== expected) errors.push(`${label}: ${own.length} requests instead of ${expected}`)
    if (own.length < 2) continue
    const sentAtMs = own.map(({ timeStamp }) => Number(timeStamp))
    const seconds = (Math.max(...sentAtMs) - Math.min(...sentAtMs)) / 1_000
    const { p50Ms, p99Ms } = spreadOf(own.map(({ elapsed }) => Number(elapsed)))
    process.stdout.write(
      `${label}: ${own.length} sent in ${seconds} s, median ${p50Ms} ms, p99 ${p99Ms} ms\n`,
    )
  }
  for (const error of new Set(errors)) process.stderr.write(`${error}\n`)
  process.stdout.write(`${samples.length} requests, ${errors.length} errors\n`)
  if (errors.length > 0) process.exitCode = 1
} finally {
  await cluster.close()
}
