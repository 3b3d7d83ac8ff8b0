/**
 * A managed process for tests. It inherits this process's environment, and is killed when this process exits.
 *
 * cluster.ts combines several stations into a cluster.
 */
import type { ChildProcess } from 'node:child_process'
import { ManagedProcess, type ManagedProcessOptions } from '../../cmd/cluster/managed-process.ts'
import { root } from './processes.ts'

/** All running children, so that they can be killed when this process exits. */
const living = new Set<ChildProcess>()
process.on('exit', () => {
  for (const child of living) child.kill('SIGKILL')
})
// A hung test is terminated with SIGTERM, which does not emit `exit` on its own. A program that has its own
// SIGTERM handler is responsible for exiting.
process.on('SIGTERM', () => {
  if (process.listenerCount('SIGTERM') === 1) process.exit(143)
})

function track(child: ChildProcess): void {
  living.add(child)
  child.on('exit', () => living.delete(child))
}

export class Station extends ManagedProcess {
  constructor(options: ManagedProcessOptions) {
    super({ ...options, cwd: root, env: { ...process.env, ...options.env }, onSpawn: track })
  }
}
