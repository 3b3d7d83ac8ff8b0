/** What `martillo cluster` needs from the processes that it runs, whether they are separate roles or members. */
import { chmodSync, copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import type { ManagedProcess } from './managed-process.ts'
import type { Ports } from './ports.ts'

export interface LocalCluster {
  readonly all: readonly ManagedProcess[]
  /** The processes that run a server. */
  readonly servers: readonly ManagedProcess[]
  /** The processes that run a monitor. */
  readonly monitors: readonly ManagedProcess[]
  /** Resolves when every process listens. If it rejects, call `stop`. */
  start(): Promise<void>
  readView(): Promise<ClusterView | undefined>
  stop(): Promise<void>
}

export interface LocalClusterOptions {
  readonly data: string
  readonly ports: Ports
  readonly url: string
  /** The Node.js arguments that come before a subcommand. */
  readonly command: readonly string[]
  readonly env: NodeJS.ProcessEnv
}

/** All processes share one machine's CPU, so each may have to wait for it. */
export const timeoutScaleDefault = 3

/** The settings that suit a trial on one machine. The operator's own take precedence. */
export const listTrialSettings = (url: string): NodeJS.ProcessEnv => ({
  // The webhook receivers that people try out are on this machine too.
  MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'allow',
  MARTILLO_TIMEOUT_SCALE: String(timeoutScaleDefault),
  MARTILLO_PUBLIC_URL: url,
  MARTILLO_DRAIN_GRACE_MS: '500',
})

/** Client commands look for the token in the folder that `--data` names. */
export function copyOperatorToken(from: ManagedProcess, data: string): void {
  const token = join(data, 'operator.token')
  copyFileSync(join(from.dataDir, 'operator.token'), token)
  chmodSync(token, 0o600)
}

/** Rejects with `CliFailure`. `env` applies to this start only. */
export async function startAll(processes: readonly ManagedProcess[], env?: NodeJS.ProcessEnv): Promise<void> {
  await Promise.all(
    processes.map(async (one) => {
      await one.start(env).catch(async () => {
        throw new CliFailure(exitCodes.refused, await describeFailedStart(one))
      })
    }),
  )
}

/** A process that cannot start says why in its last line. */
export async function describeFailedStart(one: ManagedProcess): Promise<string> {
  const { code, signal, stderr } = await one.ended()
  const reason = stderr
    .trim()
    .split('\n')
    .at(-1)
    ?.replace(/^martillo: /, '')
  return `${one.name} did not start: ${reason || `it exited with ${signal ?? code}`}`
}
