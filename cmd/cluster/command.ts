/**
 * `martillo cluster` runs a whole cluster on this machine.
 *
 *   clients ─► front ─► 2 servers ─► 3 state nodes        this process: the front, the queue's emulator,
 *              2 monitors ─┘   └─► queue ─► notifier      the supervisor and the demo's bidders
 *
 * With `--members`, three members take the place of those processes, and need no queue.
 * Source: docs/operating/cluster.md, "On one machine".
 */
import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { CliFailure, exitCodes, note, operatorLink, readInteger, Target } from '../../clients/cli/index.ts'
import { packageDir } from '../../deployment/process/installation.ts'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import { print, type Shell } from '../admin/shell.ts'
import { memberFaults, roleFaults, runChaos } from './chaos.ts'
import { Deployment } from './deployment.ts'
import { type Front, openFront } from './front.ts'
import { Links } from './links.ts'
import type { LocalCluster } from './local-cluster.ts'
import { LocalMembers } from './local-members.ts'
import { reservePorts } from './ports.ts'
import { Supervisor } from './supervisor.ts'
import { limitTime, Trial } from './trial.ts'

export interface ClusterOptions {
  readonly data: string
  readonly port?: string
  readonly shift?: string
  readonly seconds?: string
  readonly demo?: true
  readonly chaos?: true
  readonly members?: true
  readonly source?: true
  readonly json?: true
}

/** Time for the cluster to be whole, at the start and after the last death. */
const recoveryMsMax = 60_000

export async function runCluster(options: ClusterOptions, shell: Shell): Promise<void> {
  const { io } = shell
  const shift = options.shift === undefined ? undefined : readShift(options.shift)
  const port = readInteger('--port', options.port ?? `${8080 + (shift ?? 0)}`, 0, 65_535)
  const seconds =
    options.seconds === undefined ? undefined : readInteger('--seconds', options.seconds, 1, 1_000_000)
  const data = resolve(options.data)
  mkdirSync(data, { recursive: true })
  const ports = await reservePorts(data, shift)
  const front = await openFront(port, options.members ? ports.memberServers : ports.servers)
  const queue = options.members || io.env['SQS_QUEUE_URL'] ? undefined : await startEmulator()
  const isSource = options.source === true || import.meta.url.endsWith('.ts')
  const command = [join(packageDir, isSource ? 'cmd/main.ts' : 'dist/main.js')]
  const shared = { data, ports, url: front.url, command, env: { ...io.env, ...queue?.env } }
  const deployment = options.members
    ? new LocalMembers(shared, io)
    : new Deployment({ ...shared, isRelayed: options.chaos === true })
  const links = new Links()
  try {
    if (options.chaos === true && deployment instanceof Deployment)
      await links.open(
        deployment.nodes.map(({ name, port }, at) => ({
          name,
          port: ports.nodes[at] as number,
          ownPort: port,
        })),
      )
    if (options.json !== true)
      note(io, `martillo: starting ${deployment.all.length} ${options.members ? 'members' : 'processes'}`)
    await Promise.race([deployment.start(), sleep(systemClock, 2 ** 31 - 1, io.signal)])
    if (!io.signal.aborted)
      await supervise(deployment, { ...options, data }, { front, seconds, links }, shell)
  } finally {
    await deployment.stop()
    links.close()
    front.close()
    await queue?.stop()
  }
}

function readShift(text: string): number {
  const shift = /^-?\d+$/.test(text) ? Number(text) : Number.NaN
  if (shift >= -7_000 && shift <= 50_000) return shift
  throw new CliFailure(exitCodes.usage, `invalid value for --shift: ${text} (-7000 to 50000)`)
}

async function startEmulator(): Promise<{ readonly env: NodeJS.ProcessEnv; stop(): Promise<void> }> {
  const { listQueueSettings, startLocalQueue } = await import('./local-queue.ts')
  const queue = await startLocalQueue()
  return { env: listQueueSettings(queue), stop: queue.stop }
}

async function supervise(
  deployment: LocalCluster,
  options: ClusterOptions,
  {
    front,
    seconds,
    links,
  }: { readonly front: Front; readonly seconds: number | undefined; readonly links: Links },
  shell: Shell,
): Promise<void> {
  const { io } = shell
  const trial = new Trial((text, facts) => print(shell, options, { text, facts }), io)
  const supervisor = new Supervisor(deployment, trial)
  const { url } = front
  const findBusiestServer = () => deployment.all.find(({ port }) => port === front.findBusiestPort())
  try {
    if (!(await supervisor.untilWhole(limitTime(io.signal, recoveryMsMax)))) {
      if (io.signal.aborted) return
      throw new CliFailure(exitCodes.refused, `the cluster did not form: see ${join(options.data, 'logs')}`)
    }
    shell.serving()
    await greet(deployment, supervisor, { ...options, url }, shell)
    // The folder's own token is the right one, whatever MARTILLO_TOKEN says.
    const target = new Target({ url, data: options.data }, { ...io, env: {} })
    const hasBidders = options.demo === true || options.chaos === true
    if (hasBidders) await trial.startDemo(target)
    const running = seconds === undefined ? io.signal : limitTime(io.signal, seconds * 1_000)
    const faults = options.members ? memberFaults : roleFaults
    if (options.chaos === true)
      await runChaos({ faults, supervisor, trial, links, findBusiestServer }, running)
    while (!running.aborted) await sleep(systemClock, 60_000, running)
    if (io.signal.aborted) note(io, 'martillo: stopping; Ctrl-C again to stop immediately')
    if (!hasBidders && seconds === undefined) return
    const isWhole = await supervisor.untilWhole(limitTime(io.signal, recoveryMsMax))
    await trial.conclude({ hasRecovered: isWhole || io.signal.aborted })
  } finally {
    supervisor.stop()
  }
}

async function greet(
  deployment: LocalCluster,
  supervisor: Supervisor,
  options: ClusterOptions & { readonly url: string },
  shell: Shell,
): Promise<void> {
  const { data, url } = options
  const { all } = deployment
  const roles = deployment instanceof Deployment ? deployment : undefined
  const leader = supervisor.find('leader')
  const queue = shell.io.env['SQS_QUEUE_URL'] || (roles ? 'a local emulator, in memory' : 'none is needed')
  const signIn = options.json ? undefined : await operatorLink(url, data, { ...shell.io, env: {} }, fetch)
  const pids = all.map(({ name, pid }) => `${name} ${pid}`)
  const pidLines = [pids.slice(0, 3), pids.slice(3)].flatMap((some) => some.join(', ') || [])
  const target = `--url ${url} --data ${quote(data)}`
  const text = `Martillo is open at ${url}

  office     ${signIn ?? url}
  live view  ${url}/#/office/cluster, after signing in with the link above
  queue      ${queue}
  data       ${data}
  pids       ${pidLines.join('\n             ')}

Try:
  kill -9 ${leader?.pid}    # ${leader?.name}, the leader. It is restarted after a few seconds
  martillo doctor ${target}
  ${roles ? suggestForRoles(roles) : `martillo member list ${target}`}

Ctrl-C stops everything.
`
  const processes = all.map(({ healthUrl, name, pid, port }) => ({
    name,
    pid,
    port: port || undefined,
    healthUrl,
  }))
  const facts = {
    event: 'listening',
    url,
    dataDir: data,
    leader: leader?.name,
    stateNodes: roles?.stateNodes,
    processes,
  }
  print(shell, options, { text, facts })
}

function suggestForRoles({ monitors, secretFile, stateNodes }: Deployment): string {
  return `export MARTILLO_CLUSTER_SECRET_FILE=${quote(secretFile)}
  martillo state members --state ${stateNodes}
  martillo health-token    # the password of the monitor's page, ${monitors[0]?.healthUrl}`
}

/** Quotes a path for a POSIX shell, if it needs that. */
const quote = (path: string): string =>
  /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`
