/** `martillo cluster`: all processes work together behind one address, survive a kill, and stop on Ctrl-C. */
import type { ChildProcess } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type ClusterView, clusterView } from '../../protocol/operating/cluster-view.ts'
import { noMetadataService, runJson } from '../support/backups.ts'
import { type LocalS3, startLocalS3 } from '../support/local-queue.ts'
import { findFreeShift } from '../support/ports.ts'
import {
  call,
  collect,
  healthHeaders,
  martillo,
  removeFolder,
  spawnMartillo,
  temporaryFolder,
  until,
} from '../support/processes.ts'

interface Started {
  readonly url: string
  readonly stateNodes: string
  readonly processes: readonly { readonly name: string; readonly pid: number; readonly healthUrl?: string }[]
}

const folder = temporaryFolder()
let command: ChildProcess
let output: ReturnType<typeof collect>
let started: Started
/** An S3 emulator that accepts only the operator's access key, so a backup signed with the queue's key fails. */
let bucket: LocalS3
const backupLocation = 's3://reports/cluster'
const bucketEnv = () => ({
  ...bucket.env,
  ...noMetadataService,
  AWS_REGION: 'eu-west-1',
  MARTILLO_BACKUP_S3_ENDPOINT: bucket.env['AWS_ENDPOINT_URL_S3'],
})

const listEvents = (event: string): Record<string, unknown>[] =>
  output
    .stdout()
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line))
    .filter((line) => line.event === event)

async function readView(): Promise<ClusterView> {
  const token = readFileSync(join(folder, 'operator.token'), 'utf8').trim()
  const { body } = await call(started.url, 'GET', '/house/servers', { token })
  return clusterView.parse(body['cluster'])
}

const findProcess = (name: string) => started.processes.find((one) => one.name === name) ?? expect.fail(name)

beforeAll(async () => {
  const shift = `--shift=${await findFreeShift()}`
  bucket = await startLocalS3()
  command = spawnMartillo(['cluster', '--demo', '--json', '--port', '0', '--data', folder, shift], {
    ...bucketEnv(),
    MARTILLO_BACKUP_TO: backupLocation,
  })
  output = collect(command)
  await Promise.race([
    until('the cluster is up', () => listEvents('listening').length > 0),
    output.exit.then((exit) => Promise.reject(new Error(JSON.stringify(exit)))),
  ])
  started = listEvents('listening')[0] as unknown as Started
})

afterAll(async () => {
  command.kill('SIGKILL')
  await bucket.stop()
  removeFolder(folder)
})

test("NOTE18 the backup reaches its bucket with the operator's key, and the queue works with its own", async () => {
  await until('a notification has passed the queue', () => listEvents('notified').length > 0)
  const countBackedUp = async () => (await runJson(['verify', backupLocation], bucketEnv()))['auctions']
  await expect.poll(countBackedUp, { interval: 2_000, timeout: 200_000 }).toBeGreaterThan(0)
})

test('a backup can be downloaded from the one address', async () => {
  const file = join(folder, 'download.tar.gz')
  await runJson(['backup', file, '--url', started.url, '--data', folder])
  expect((await runJson(['verify', file]))['auctions']).toBeGreaterThan(0)
})

test('WATCH12 the office, the monitor, doctor and state members all name a node that hangs', async () => {
  await until('a notification has passed the queue', () => listEvents('notified').length > 0)
  const { nodes } = await readView()
  const { id } = nodes.find(({ status }) => status === 'follower') ?? expect.fail('no follower')
  const { pid } = findProcess(`node-${id}`)
  process.kill(pid, 'SIGSTOP')
  try {
    await until('the view shows it', async () => {
      const view = await readView()
      return view.status === 'degraded' && view.nodes[id - 1]?.downSince !== undefined
    })
    const env = { MARTILLO_CLUSTER_SECRET: '', MARTILLO_CLUSTER_SECRET_FILE: join(folder, 'cluster.secret') }
    const [page, doctor, members] = await Promise.all([
      fetch(`${findProcess('monitor-1').healthUrl}`, { headers: healthHeaders }).then((one) => one.text()),
      martillo(['doctor', '--url', started.url, '--data', folder]),
      martillo(['state', 'members', '--state', started.stateNodes], { ...env, MARTILLO_TIMEOUT_SCALE: '3' }),
    ])
    for (const text of [page, doctor.stdout, members.stderr]) {
      expect(text).toContain(`Bidding continues without node ${id}`)
      expect(text).toMatch(/Node \d leads\. State nodes up: 2 of 3\. If one more fails, bidding stops/)
    }
    expect(members.stdout.match(/ leader$/gm)).toHaveLength(1)
  } finally {
    process.kill(pid, 'SIGCONT')
  }
  await until('it is back', async () => (await readView()).status === 'healthy')
})

test('a killed leader and a killed server are replaced and restarted, and no bid is lost', async () => {
  const leader = (await readView()).nodes.find(({ status }) => status === 'leader')?.id
  for (const name of [`node-${leader}`, 'server-1']) process.kill(findProcess(name).pid, 'SIGKILL')
  await until('both are reported', () => listEvents('died').length === 2)
  expect(listEvents('died')).toMatchObject([{ lost: 0 }, { lost: 0 }])
  expect(listEvents('died').find(({ name }) => name === 'server-1')).toMatchObject({ tookOver: ['server-2'] })
  expect(listEvents('died').find(({ name }) => name === `node-${leader}`)).toMatchObject({ role: 'leader' })
  await until('both are back', () => listEvents('restarted').length === 2)
  expect((await readView()).failovers).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ kind: 'leader', from: `${leader}` }),
      expect.objectContaining({ kind: 'server', from: 'server-1' }),
    ]),
  )
})

test("notifications attempts finds the notifier's attempts in the cluster's folder", async () => {
  const listAttempts = async () => (await martillo(['notifications', 'attempts', '--data', folder])).stdout
  await until('an attempt is listed', async () => (await listAttempts()).includes('attempt 1'))
})

test('a second start on the same folder, or a wrong option, is refused', async () => {
  const [twice, wrong] = await Promise.all([
    martillo(['cluster', '--port', '0', '--data', folder]),
    martillo(['cluster', '--shift', 'far']),
  ])
  expect(twice).toMatchObject({ code: 1, stderr: expect.stringMatching(/needs port \d+, .*already running/) })
  expect(wrong).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('--shift') })
})

test('SIGINT prints the verdict and stops every process', async () => {
  command.kill('SIGINT')
  expect(await output.exit).toMatchObject({ code: 0 })
  const [verdict] = listEvents('verdict')
  expect(verdict).toMatchObject({ passed: true, lost: 0, wrong: 0, deaths: 2 })
  expect(verdict?.['acknowledged']).toBeGreaterThan(0)
  for (const { pid } of [...started.processes, ...listEvents('restarted')])
    expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH')
})
