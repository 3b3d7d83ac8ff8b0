/**
 * A cluster of real processes on one machine, for end-to-end and chaos tests.
 *
 * Every state node, server, monitor, notifier and queue is a `Station`: a managed process that can be killed,
 * paused and restarted. All of them are killed by `close`, or when this process exits.
 */
import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  builtMain,
  clusterEnv,
  freePort,
  healthHeaders,
  removeFolder,
  temporaryFolder,
  until,
} from './processes.ts'
import { Station } from './station.ts'

const queueProcess = fileURLToPath(new URL('queue-process.ts', import.meta.url))

/** The response of a state node's `/status`. */
export interface NodeStatus {
  readonly nodeId: number
  readonly groups: readonly {
    readonly isLeader: boolean
    readonly leader: number
    readonly term: number
    readonly appliedIndex: number
    readonly members: readonly { readonly nodeId: number; readonly role: string }[]
  }[]
  readonly state: readonly {
    readonly stateHash: string
    readonly appliedIndex: number
    readonly auctions: number
  }[]
}

/** Where the processes run: on loopback, or each in its own network namespace. */
export interface Network {
  addressOf(name: string): string
  wrapOf(name: string): readonly string[]
}

const loopback: Network = { addressOf: () => '127.0.0.1', wrapOf: () => [] }

export interface ClusterOptions {
  readonly nodes?: number
  readonly servers?: number
  readonly monitors?: number
  /** Also start a queue and a notifier. */
  readonly hasNotifier?: boolean
  /** The variables of a running queue, which is then used instead of the emulator. */
  readonly queueEnv?: NodeJS.ProcessEnv
  /** Sign webhooks with a shared key file, instead of the key derived from the token secret. */
  readonly hasWebhookKeyFile?: boolean
  /** Extra environment variables for all processes. */
  readonly env?: NodeJS.ProcessEnv
  readonly network?: Network
  /** The port through which the other nodes reach a founding node, such as that of a proxy. Called in the nodes' order. */
  readonly advertise?: (port: number) => Promise<number>
  /** Whether the servers tell their clients of each other. */
  readonly announcesUrls?: boolean
  /** Replaces the `--state` of a server, for example with the address of a proxy. */
  readonly routeToNodes?: (name: string, stateNodes: string) => Promise<string>
  /** Overrides a process's data folder, which by default is inside the cluster's folder. */
  readonly dataDirOf?: (name: string) => string | undefined
  /** Path of the `main.js` that a process runs. Default: the current build. */
  readonly mainOf?: (name: string) => string
  /** Extra environment variables for one process. */
  readonly envOf?: (name: string) => NodeJS.ProcessEnv
}

export class TestCluster {
  readonly folder = temporaryFolder()
  readonly nodes: Station[] = []
  readonly servers: Station[] = []
  readonly monitors: Station[] = []
  notifier: Station | undefined
  queue: Station | undefined
  readonly #network: Network
  readonly #options: ClusterOptions
  readonly #env: NodeJS.ProcessEnv
  #nodeIdMax = 0
  #isClosed = false

  private constructor(options: ClusterOptions) {
    this.#options = options
    this.#network = options.network ?? loopback
    const { env, hasNotifier, hasWebhookKeyFile } = options
    this.#env = {
      ...clusterEnv,
      MARTILLO_JWT_SECRET: randomBytes(32).toString('base64url'),
      ...(hasNotifier === true && { MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'allow' }),
      ...(hasWebhookKeyFile === true && { MARTILLO_WEBHOOK_KEY_FILE: this.webhookKeyFile }),
      ...env,
    }
    mkdirSync(join(this.folder, 'logs'))
  }

  /** Starts all processes and waits until they listen. */
  static async open(options: ClusterOptions = {}): Promise<TestCluster> {
    const cluster = new TestCluster(options)
    try {
      await cluster.#startAll()
    } catch (error) {
      await cluster.close()
      throw error
    }
    return cluster
  }

  async #startAll(): Promise<void> {
    const { nodes = 3, servers = 2, monitors = 0, hasNotifier = false } = this.#options
    const names = Array.from({ length: nodes }, (_, at) => `node-${at + 1}`)
    const ports = await Promise.all(names.map(() => freePort()))
    const members: string[] = []
    for (const [at, port] of ports.entries()) {
      const advertised = (await this.#options.advertise?.(port)) ?? port
      members.push(`${at + 1}=${this.#network.addressOf(`node-${at + 1}`)}:${advertised}`)
    }
    for (const [at, port] of ports.entries())
      await this.#addNode(at + 1, ['--members', members.join(',')], port)
    await Promise.all(this.nodes.map((node) => node.start()))
    let queueEnv = this.#options.queueEnv ?? {}
    if (hasNotifier && this.#options.queueEnv === undefined) {
      this.queue = await this.#station('queue', [], {})
      await this.queue.start()
      queueEnv = this.queue.facts['env'] as NodeJS.ProcessEnv
    }
    for (let at = 0; at < monitors; at++) {
      const argv = ['monitor', '--state', this.stateNodes, '--id', `monitor-${at + 1}`]
      this.monitors.push(await this.#station(`monitor-${at + 1}`, argv, { hasHealth: true }))
    }
    await Promise.all(this.monitors.map((monitor) => monitor.start()))
    const watchedBy =
      monitors === 0
        ? []
        : ['--monitors', this.monitors.map(({ address, port }) => `${address}:${port}`).join(',')]
    await this.#addServers(servers, watchedBy, queueEnv)
    await Promise.all(this.servers.map((server) => server.start()))
    if (hasNotifier) {
      // A variable rather than --state, which the notifiers of older releases do not have.
      const env = { ...queueEnv, MARTILLO_STATE_NODES: this.stateNodes }
      this.notifier = await this.#station('notifier', ['notifier'], { env, hasHealth: true })
      await this.notifier.start()
    }
    await until('all servers are ready', async () => {
      const answers = await Promise.all(this.servers.map((server) => this.isReady(server)))
      return answers.every(Boolean)
    })
  }

  async #addServers(count: number, args: readonly string[], env: NodeJS.ProcessEnv): Promise<void> {
    const { announcesUrls, routeToNodes } = this.#options
    const ports = new Map<string, number>()
    for (let at = 1; at <= count; at++) ports.set(`server-${at}`, await freePort())
    const urls = [...ports].map(([name, port]) => `${name}=http://${this.#network.addressOf(name)}:${port}`)
    const ownEnv = { ...env, ...(announcesUrls && { MARTILLO_SERVER_URLS: urls.join(',') }) }

    for (const [name, port] of ports) {
      const state = (await routeToNodes?.(name, this.stateNodes)) ?? this.stateNodes
      const argv = ['server', '--id', name, '--state', state, ...args]
      this.servers.push(await this.#station(name, argv, { port, env: ownEnv }))
    }
  }

  async #addNode(nodeId: number, argv: readonly string[], port: number): Promise<Station> {
    const verb = ['state', '--node-id', String(nodeId), ...argv]
    const node = await this.#station(`node-${nodeId}`, verb, { port, hasHealth: true })
    this.nodes.push(node)
    this.#nodeIdMax = Math.max(this.#nodeIdMax, nodeId)
    return node
  }

  async #station(
    name: string,
    verb: readonly string[],
    how: { readonly port?: number; readonly env?: NodeJS.ProcessEnv; readonly hasHealth?: boolean },
  ): Promise<Station> {
    const port = how.port ?? (await freePort())
    const address = this.#network.addressOf(name)
    const dataDir = this.#options.dataDirOf?.(name) ?? join(this.folder, name)
    const healthPort = how.hasHealth === true ? await freePort() : undefined
    const listens = ['--host', address, '--port', String(port)]
    const argv =
      verb.length === 0
        ? [queueProcess, String(port)]
        : [
            this.#options.mainOf?.(name) ?? builtMain(),
            ...verb,
            ...(verb[0] === 'notifier' ? [] : listens),
            '--data',
            dataDir,
            '--json',
          ]
    return new Station({
      name,
      argv,
      env: {
        ...this.#env,
        ...how.env,
        ...(healthPort === undefined
          ? {}
          : { MARTILLO_HEALTH_PORT: String(healthPort), MARTILLO_HEALTH_HOST: address }),
        ...this.#options.envOf?.(name),
      },
      logFile: join(this.folder, 'logs', `${name}.log`),
      dataDir,
      address,
      port,
      ...(healthPort === undefined ? {} : { healthPort }),
      wrap: this.#network.wrapOf(name),
    })
  }

  /** Prepares a node that can join the cluster. It is not started and not yet a member. */
  async newNode(nodeId: number): Promise<Station> {
    const members = this.nodes
      .map(({ name, address, port }) => `${name.slice(5)}=${address}:${port}`)
      .join(',')
    return await this.#addNode(nodeId, ['--join', '--members', members], await freePort())
  }

  /** A node id that this cluster has never used. */
  get nextNodeId(): number {
    return this.#nodeIdMax + 1
  }

  /** Kills a node that has left the cluster, and forgets it so that it is never restarted. */
  async removeNode(node: Station): Promise<void> {
    await node.kill()
    this.nodes.splice(this.nodes.indexOf(node), 1)
  }

  get all(): readonly Station[] {
    const rest = [this.notifier, this.queue].filter((station) => station !== undefined)
    return [...this.servers, ...this.monitors, ...this.nodes, ...rest]
  }

  get stateNodes(): string {
    return this.nodes.map(({ address, port }) => `${address}:${port}`).join(',')
  }

  get serverUrls(): readonly string[] {
    return this.servers.map(({ url }) => url)
  }

  operatorToken(): string {
    return readFileSync(join((this.servers[0] as Station).dataDir, 'operator.token'), 'utf8').trim()
  }

  get webhookKeyFile(): string {
    return join(this.folder, 'webhook.key')
  }

  /** Returns a state node's status, or `undefined` if it does not respond. */
  async statusOf(node: Station): Promise<NodeStatus | undefined> {
    try {
      const response = await fetch(`${node.healthUrl}/status`, {
        headers: healthHeaders,
        signal: AbortSignal.timeout(2_000),
      })
      return (await response.json()) as NodeStatus
    } catch {
      return undefined
    }
  }

  async metricsOf(node: Station): Promise<string> {
    return await (await fetch(`${node.healthUrl}/metrics`, { headers: healthHeaders })).text()
  }

  /**
   * Returns a node's counters by name, without `martillo_state_` and `_total`. Labelled counters are summed,
   * and also listed per reason (`snapshots_sent_compacted`).
   */
  async countersOf(node: Station): Promise<Readonly<Record<string, number>>> {
    const text = await this.metricsOf(node)
    const counters: Record<string, number> = {}
    const lines = text.matchAll(/^martillo_state_(\w+)_total(?:\{(?:reason="(\w+)"|[^}]*)\})? (\d+)$/gm)
    for (const [, name, reason, value] of lines) {
      counters[name as string] = (counters[name as string] ?? 0) + Number(value)
      if (reason !== undefined) counters[`${name}_${reason}`] = Number(value)
    }
    return counters
  }

  /** Returns the node that claims to lead group 0, if any. If several do, the highest term wins. */
  async leader(): Promise<Station | undefined> {
    let best: { node: Station; term: number } | undefined
    const running = this.nodes.filter(({ isRunning }) => isRunning)
    const all = await Promise.all(running.map(async (node) => [node, await this.statusOf(node)] as const))
    for (const [node, status] of all) {
      const group = status?.groups[0]
      if (group?.isLeader === true && group.term > (best?.term ?? -1)) best = { node, term: group.term }
    }
    return best?.node
  }

  async isReady(station: Station): Promise<boolean> {
    return await isOk(`${station.healthUrl ?? station.url}/readyz`)
  }

  /** Returns a node's Raft term, or 0 if it does not respond. */
  async termOf(node: Station): Promise<number> {
    return (await this.statusOf(node))?.groups[0]?.term ?? 0
  }

  /** Waits until there is a leader, and returns it. */
  async untilLed(): Promise<Station> {
    let found: Station | undefined
    await until('a node leads', async () => {
      found = await this.leader()
      return found !== undefined
    })
    return found as Station
  }

  /** Waits until a node has applied everything that the leader had applied at the time of this call. */
  async untilCaughtUp(node: Station): Promise<void> {
    const leader = await this.untilLed()
    const target = (await this.statusOf(leader))?.groups[0]?.appliedIndex ?? 0
    await until(`${node.name} has caught up`, async () => {
      const applied = (await this.statusOf(node))?.groups[0]?.appliedIndex
      return applied !== undefined && applied >= target
    })
  }

  /**
   * Waits until the nodes have the same applied index and state hash, and returns that hash. Rejects if they
   * never agree.
   */
  async untilEqual(nodes: readonly Station[] = this.nodes): Promise<string> {
    let marks: (string | undefined)[] = []
    const look = async (): Promise<boolean> => {
      const all = await Promise.all(nodes.map((node) => this.statusOf(node)))
      marks = all.map((status) =>
        status?.state.map((group) => `${group.appliedIndex} ${group.stateHash}`).join(';'),
      )
      return marks[0] !== undefined && marks.every((mark) => mark === marks[0])
    }
    await until('all nodes hold the same', look).catch((error: Error) => {
      throw new Error(`${error.message}: ${JSON.stringify(marks)}`)
    })
    return marks[0] as string
  }

  /** Resumes paused processes and restarts those that have exited. */
  async heal(): Promise<void> {
    for (const station of this.all) {
      station.resume()
      if (!station.isRunning) await station.start()
    }
  }

  /** Kills all processes. Pass `keep` after a failure to keep the folder with the logs. */
  async close({ keep = false } = {}): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    await Promise.all(
      this.all.map(async (station) => {
        if (!station.isRunning) return
        station.resume()
        await station.kill()
      }),
    )
    if (!keep) removeFolder(this.folder)
  }
}

async function isOk(url: string): Promise<boolean> {
  try {
    return (await fetch(url, { signal: AbortSignal.timeout(2_000) })).ok
  } catch {
    return false
  }
}
