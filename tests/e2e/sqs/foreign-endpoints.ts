/**
 * Runs two third-party SQS implementations, ElasticMQ and moto, as processes.
 *
 * They are installed on demand, only into the caller's folder. An endpoint that is unavailable on this
 * machine is `undefined`.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { collect, freePort, until } from '../../support/processes.ts'
import { python } from '../../support/python.ts'
import type { SqsEndpoint } from './tried-queue.ts'

export interface ForeignEndpoint {
  readonly name: string
  /**
   * The names of the behaviours in which it differs from Amazon SQS. tests/e2e/sqs/README.md gives the
   * consequences.
   */
  readonly differs: readonly string[]
  start(folder: string): Promise<RunningEndpoint | undefined>
}

export interface RunningEndpoint extends SqsEndpoint {
  readonly endpoint: string
  stop(): Promise<void>
}

const installMs = 300_000
const elasticMq = { group: 'org.elasticmq', artifact: 'elasticmq-server_2.13', version: '1.6.12' }
const motoVersion = '5.2.7'

/** Runs a command, discards its output, and returns whether it succeeded. */
async function ran(command: string, args: readonly string[], cwd: string): Promise<boolean> {
  const child = spawn(command, args, { cwd, stdio: 'ignore', timeout: installMs })
  return await new Promise((resolve) => {
    child.once('error', () => resolve(false))
    child.once('close', (code) => resolve(code === 0))
  })
}

async function running(child: ChildProcess, port: number): Promise<RunningEndpoint> {
  const { exit, stderr, stdout } = collect(child)
  let hasEnded = false
  void exit.then(() => {
    hasEnded = true
  })
  const endpoint = `http://127.0.0.1:${port}`
  await until(`an answer of ${endpoint}`, async () => {
    if (hasEnded) throw new Error(`it ended at start: ${stdout()}${stderr()}`)
    return await fetch(endpoint).then(
      () => true,
      () => false,
    )
  })
  return {
    endpoint,
    region: 'us-east-1',
    credentials: { accessKeyId: 'none', secretAccessKey: 'none' },
    async stop() {
      child.kill('SIGKILL')
      await exit
    },
  }
}

export async function startElasticMq(folder: string): Promise<RunningEndpoint | undefined> {
  const { artifact, group, version } = elasticMq
  mkdirSync(folder, { recursive: true })
  writeFileSync(
    join(folder, 'pom.xml'),
    `<project><modelVersion>4.0.0</modelVersion>
<groupId>martillo</groupId><artifactId>conformance</artifactId><version>1</version>
<dependencies><dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></dependency></dependencies>
</project>`,
  )
  if (!(await ran('mvn', ['-q', '-B', 'dependency:copy-dependencies', '-DoutputDirectory=lib'], folder)))
    return undefined
  const port = await freePort()
  writeFileSync(
    join(folder, 'elasticmq.conf'),
    `include classpath("application.conf")
node-address { protocol = http, host = "127.0.0.1", port = ${port}, context-path = "" }
rest-sqs { enabled = true, bind-port = ${port}, bind-hostname = "127.0.0.1", sqs-limits = strict }
rest-stats.enabled = false
`,
  )
  const args = ['-Dconfig.file=elasticmq.conf', '-cp', 'lib/*', 'org.elasticmq.server.Main']
  return await running(spawn('java', args, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] }), port)
}

async function startMoto(folder: string): Promise<RunningEndpoint | undefined> {
  mkdirSync(folder, { recursive: true })
  const bin = join(folder, 'python/bin')
  const isInstalled =
    (await ran(python, ['-m', 'venv', 'python'], folder)) &&
    (await ran(join(bin, 'pip'), ['install', '-q', `moto==${motoVersion}`, 'flask', 'flask-cors'], folder))
  return isInstalled ? await runMoto(join(bin, 'moto_server'), folder) : undefined
}

/** Starts an installed `moto_server` on a free loopback port. */
export async function runMoto(program: string, folder: string): Promise<RunningEndpoint> {
  const port = await freePort()
  const args = ['-H', '127.0.0.1', '-p', String(port)]
  return await running(spawn(program, args, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] }), port)
}

export const foreignEndpoints: readonly ForeignEndpoint[] = [
  { name: 'elasticmq', differs: [], start: startElasticMq },
  { name: 'moto', differs: ['deduplication', 'visibility-batch', 'batch-part'], start: startMoto },
]
