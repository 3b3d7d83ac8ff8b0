/** The little that a chaos test needs from the system that runs the Pods: Kubernetes, or podman in its place. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

export type Component = 'state' | 'monitor' | 'server' | 'notifier' | 'queue'
export type CommandLine = readonly [program: string, ...args: string[]]

export interface ReadyPod {
  readonly name: string
  /** Its address for other Pods. */
  readonly address: string
  /** Runs the command that follows it in the Pod, with standard input attached. */
  readonly enter: CommandLine
  /** Waits for the main process to exit, and resolves with its exit code. */
  waitForExit(): Promise<number>
  /** Removes the Pod, and waits until its successor is ready. */
  replace(): Promise<void>
}

export interface Platform {
  listReady(component: Component): Promise<readonly ReadyPod[]>
}

const commandTimeoutMs = 660_000

/** Resolves with the command's output. Rejects with its error output. */
export async function runCommand([program, ...args]: CommandLine): Promise<string> {
  const running = promisify(execFile)(program, args, { timeout: commandTimeoutMs, maxBuffer: 1 << 26 })
  running.child.stdin?.end()
  return (await running).stdout.trim()
}

export async function findReady(platform: Platform, component: Component): Promise<ReadyPod> {
  const [pod] = await platform.listReady(component)
  if (pod === undefined) throw new Error(`no Pod of martillo-${component} is ready`)
  return pod
}
