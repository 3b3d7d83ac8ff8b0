/**
 * The three members of `martillo cluster --members`. They are founded and joined with an operator's commands, and observed
 * through the API, because only members may use the members' port.
 */
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Io, Target } from '../../clients/cli/index.ts'
import { apiOf } from '../../clients/core/api/index.ts'
import { nameMember, readMemberFile } from '../../deployment/members/member-file.ts'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import type { InvitationBody } from '../../protocol/operating/members.ts'
import {
  copyOperatorToken,
  type LocalCluster,
  type LocalClusterOptions,
  listTrialSettings,
  startAll,
} from './local-cluster.ts'
import { ManagedProcess } from './managed-process.ts'
import { loopback } from './ports.ts'

/** A member that takes longer to give its view may be frozen, so the next one is asked. */
const viewTimeoutMs = 2_000

export class LocalMembers implements LocalCluster {
  readonly all: readonly ManagedProcess[]
  readonly servers: readonly ManagedProcess[]
  readonly monitors: readonly ManagedProcess[]
  readonly #data: string
  readonly #io: Io
  #token: string | undefined
  /** The index of the member that is asked for the view. */
  #asked = 0
  #isStopping = false

  constructor({ command, data, env, ports, url }: LocalClusterOptions, io: Io) {
    this.#io = io
    this.#data = data
    mkdirSync(join(data, 'logs'), { recursive: true })
    const urls = ports.memberServers.map((port, at) => `${nameMember(at + 1)}=http://${loopback}:${port}`)
    const shared = {
      ...listTrialSettings(url),
      MARTILLO_SERVER_URLS: urls.join(','),
      ...env,
      MARTILLO_HOST: loopback,
    }

    this.all = ports.memberServers.map((port, at) => {
      const name = nameMember(at + 1)
      const dataDir = join(data, name)
      const args = ['start', '--member-address', `${loopback}:${ports.nodes[at]}`, '--port', `${port}`]
      return new ManagedProcess({
        name,
        argv: [...command, ...args, '--data', dataDir, '--json'],
        env: shared,
        logFile: join(data, 'logs', `${name}.log`),
        dataDir,
        address: loopback,
        port,
        hasOwnSignals: true,
        stopsWithParent: true,
      })
    })
    this.servers = this.all
    this.monitors = this.all
  }

  async start(): Promise<void> {
    const [first, ...others] = this.all as [ManagedProcess, ...ManagedProcess[]]
    const joined: ManagedProcess[] = []
    for (const one of others) if ((await readMemberFile(one.dataDir))?.stage === 'member') joined.push(one)
    if (this.#isStopping) return

    await startAll([first, ...joined])
    copyOperatorToken(first, this.#data)
    this.#token = readFileSync(join(this.#data, 'operator.token'), 'utf8').trim()

    // One at a time, so that each gets the name of its folder.
    for (const one of others.filter((other) => !joined.includes(other))) {
      const { invitation } = await this.#callOn(first).send<InvitationBody>('POST', '/members/invitations')
      if (this.#isStopping) return
      await startAll([one], { MARTILLO_INVITATION: invitation })
    }
  }

  async readView(): Promise<ClusterView | undefined> {
    for (const _ of this.all) {
      const http = this.#callOn(this.all[this.#asked] as ManagedProcess, {
        timeoutMs: viewTimeoutMs,
        repeatsMax: 0,
      })
      const servers = await apiOf(http)
        .listServers()
        .catch(() => undefined)
      if (servers?.cluster !== undefined) return servers.cluster
      this.#asked = (this.#asked + 1) % this.all.length
    }
    return undefined
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all(this.all.map((one) => one.stop()))
  }

  #callOn({ url }: ManagedProcess, options: Parameters<Target['http']>[1] = {}) {
    // The view says for itself when there is no leader.
    return new Target({ url }, this.#io).http(this.#token, { ...options, onPossiblyStale: () => undefined })
  }
}
