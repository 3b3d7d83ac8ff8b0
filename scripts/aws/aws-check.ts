/** `npm run tool -- aws:check`: applies the module in aws/ to moto, and runs Martillo on the result. Source: docs/operating/aws.md. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { symlinkSync } from 'node:fs'
import { devNull } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { Command } from 'commander'
import { runMoto } from '../../tests/e2e/sqs/foreign-endpoints.ts'
import { TestCluster } from '../../tests/support/cluster.ts'
import {
  builtMain,
  clusterEnv,
  collect,
  freePort,
  hasTool,
  martillo,
  removeFolder,
  succeeded,
  temporaryFolder,
  until,
} from '../../tests/support/processes.ts'
import { listPermissions, startCallRecorder } from './call-recorder.ts'
import { deliverNotifications, storePicture } from './scenario.ts'
import { type Container, Tofu } from './tofu.ts'

const program = new Command('npm run tool -- aws:check')
  .description(
    'Applies the AWS module to moto on loopback, and runs Martillo on it. Needs a build, tofu and moto_server.',
  )
  .option(
    '--plugin-dir <folder>',
    'take the AWS provider from this mirror instead of downloading it',
    (path) => resolve(path),
  )
  .parse()
if (!hasTool('OpenTofu', 'tofu', ['version'])) program.error('tofu was not found. Install OpenTofu.')
if (!hasTool('moto', 'moto_server', ['--help']))
  program.error('moto_server was not found. Run: pip install "moto[server]"')

// No child process may see the user's AWS account or Martillo deployment.
for (const name of Object.keys(process.env)) if (/^(AWS|SQS|MARTILLO)_/.test(name)) delete process.env[name]
Object.assign(process.env, {
  AWS_ACCESS_KEY_ID: 'dummy',
  AWS_SECRET_ACCESS_KEY: 'dummy',
  AWS_CONFIG_FILE: devNull,
  AWS_SHARED_CREDENTIALS_FILE: devNull,
  AWS_EC2_METADATA_DISABLED: 'true',
  MOTO_EC2_LOAD_DEFAULT_AMIS: 'false',
})

const main = builtMain()
const folder = temporaryFolder()
const cleanups: (() => unknown)[] = [() => removeFolder(folder)]
const secrets: NodeJS.ProcessEnv = {
  ...clusterEnv,
  MARTILLO_JWT_SECRET: randomBytes(32).toString('base64url'),
}
const print = (line: string): void => void process.stdout.write(`${line}\n`)

/** Runs a container's command and health check with its settings, which Martillo validates. Only addresses and the folder differ. */
async function startTask(
  container: Container,
  local: NodeJS.ProcessEnv,
  port: number,
): Promise<() => string> {
  const healthPort = await freePort()
  const env = {
    ...process.env,
    ...Object.fromEntries(container.environment.map(({ name, value }) => [name, value])),
    ...Object.fromEntries(container.secrets.map(({ name }) => [name, secrets[name]])),
    PATH: folder + delimiter + process.env['PATH'],
  }
  const run = ([command = '', ...args]: readonly string[]) => spawn(command, args, { env })
  succeeded(await collect(run(['martillo', 'check-config', '--role', container.name])).exit)
  Object.assign(env, local, {
    MARTILLO_PORT: String(port),
    MARTILLO_HEALTH_PORT: String(healthPort),
    MARTILLO_DATA_DIR: join(folder, container.name),
  })
  const child = run([...container.entryPoint, ...container.command])
  const { exit, stderr, stdout } = collect(child)
  cleanups.push(() => child.kill('SIGKILL') && exit)
  await until(`the ${container.name} is ready`, async () => {
    assert(child.exitCode === null, stderr())
    return await fetch(`http://127.0.0.1:${healthPort}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    )
  })
  succeeded(await collect(run(container.healthCheck.command.slice(1))).exit)
  return () => stdout() + stderr()
}

try {
  const tofu = new Tofu(folder)
  await tofu.validate(program.opts()['pluginDir'])
  print('tofu fmt and tofu validate pass.')

  const moto = await runMoto('moto_server', folder)
  cleanups.push(moto.stop)
  const { endpoint, needed, stop } = await startCallRecorder(moto.endpoint)
  cleanups.push(stop)
  const { containers, grants, reportsLocation, resources, stateSettings } = await tofu.apply(
    moto.endpoint,
    endpoint,
  )
  print(`Applied ${resources} resources: queues, buckets, roles and the Fargate option.`)

  const accessAs = (role: string) => ({
    AWS_ACCESS_KEY_ID: role,
    AWS_ENDPOINT_URL: endpoint,
    AWS_ENDPOINT_URL_S3: endpoint,
    AWS_ENDPOINT_URL_SQS: endpoint,
  })
  const stateEnv = { ...stateSettings, ...accessAs('state') }
  const cluster = await TestCluster.open({
    nodes: 1,
    servers: 1,
    monitors: 1,
    env: secrets,
    envOf: (name) => (name === 'node-1' ? stateEnv : {}),
  })
  cleanups.push(() => cluster.close())
  // As in the guide, this server runs only to write an operator token.
  const token = cluster.operatorToken()
  await cluster.servers[0]?.stop()
  const monitors = cluster.monitors.map(({ address, port }) => `${address}:${port}`)
  const addresses = { MARTILLO_STATE_NODES: cluster.stateNodes, MARTILLO_MONITORS: monitors.join(',') }

  symlinkSync(main, join(folder, 'martillo'))
  const port = await freePort()
  const logs = []
  for (const container of containers)
    logs.push(await startTask(container, { ...accessAs(container.name), ...addresses }, port))
  print('A server and a notifier run from their task definitions, and pass their health checks.')

  const url = `http://127.0.0.1:${port}`
  await deliverNotifications(url, token)
  for (const readLog of logs)
    assert.doesNotMatch(readLog(), /queue_receive_limit_low|dead_letter_queue_missing/)
  print('Delivered a signed notification through the queue, and another through the dead-letter queue.')

  await storePicture(url, token)
  const report = ['reports', 'run', 'sales', '--s3', reportsLocation, '--folder', join(folder, 'reports')]
  succeeded(
    await martillo(report, {
      ...accessAs('reports'),
      AWS_REGION: moto.region,
      MARTILLO_URL: url,
      MARTILLO_TOKEN: token,
    }),
  )
  const backup = String(stateSettings['MARTILLO_BACKUP_TO'])
  succeeded(await martillo(['restore', backup, '--live', '--data', join(folder, 'restored')], stateEnv))
  print('Stored a picture and a report, and restored the continuous backup.')

  const granted = listPermissions(grants)
  const missing = [...needed].filter((permission) => !granted.includes(permission))
  assert(missing.length === 0, `The roles lack these permissions:\n${missing.join('\n')}`)
  print(
    `The roles grant all ${needed.size} permissions that these calls needed. Granted, but not used in this run:`,
  )
  for (const permission of granted) if (!needed.has(permission)) print(`  ${permission}`)
} finally {
  for (const cleanUp of cleanups.reverse()) await cleanUp()
}
