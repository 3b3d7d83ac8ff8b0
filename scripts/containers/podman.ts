/**
 * Runs podman, with the options that it needs when this machine is itself a container.
 *
 * `podman` rejects with the error output if a command fails. `tryPodman` returns the result instead.
 */
import { execFile, spawnSync } from 'node:child_process'

export interface Ran {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** Prefer runc: crun, the default, rejects the cgroup setup of some machines. */
export const runtime =
  spawnSync('runc', ['--version'], { stdio: 'ignore' }).status === 0 ? ['--runtime', 'runc'] : []

/** podman's default limits can exceed what a machine inside a container may grant. */
export const limits = ['--ulimit', 'nofile=8192:8192', '--ulimit', 'nproc=8192:8192']

export async function tryPodman(...args: readonly string[]): Promise<Ran> {
  return await new Promise((resolve) => {
    execFile('podman', [...runtime, ...args], { maxBuffer: 1 << 28 }, (error, stdout, stderr) => {
      const code = error === null ? 0 : typeof error.code === 'number' ? error.code : 1
      resolve({ code, stdout, stderr: stderr === '' && error !== null ? error.message : stderr })
    })
  })
}

/** Returns the command's output, without trailing whitespace. */
export async function podman(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await tryPodman(...args)
  if (code !== 0) throw new Error(`podman ${args.slice(0, 2).join(' ')}: ${stderr.trim() || stdout.trim()}`)
  return stdout.trimEnd()
}

/** Removes a test's containers and network. It is synchronous, so that it also works in an exit handler. */
export function removeAll(network: string): void {
  // Repeat, because a command that is still running may create another container.
  for (let attempt = 0; attempt < 5; attempt++) {
    const ofDrill = ['ps', '--all', '--quiet', '--filter', `network=${network}`]
    const { stdout } = spawnSync('podman', ofDrill, { encoding: 'utf8' })
    const ids = (stdout ?? '').split('\n').filter((id) => id !== '')
    if (ids.length > 0)
      spawnSync('podman', [...runtime, 'rm', '--force', '--time', '0', ...ids], { stdio: 'ignore' })
    if (spawnSync('podman', ['network', 'rm', network], { stdio: 'ignore' }).status === 0) return
  }
}
