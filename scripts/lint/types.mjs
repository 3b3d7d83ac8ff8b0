/**
 * `npm run types`: type-checks the whole project, and then each pure folder without ambient types, so that
 * `process`, timers and `node:*` are compile errors there (STYLE "Purity"). Exits with 1 if any check fails.
 */
import { spawnSync } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')
const projects = [
  '.',
  'protocol',
  'state-cluster/machine',
  // Without the office's declarations, so that the engine cannot use the office's part of the state.
  'state-cluster/machine/engine',
  'state-cluster/raft',
  'clients/core',
  'clients/spreadsheets',
  'clients/web',
]

/** Each checker repeats part of the work, and the linter runs at the same time. */
const checkers = Math.min(4, Math.ceil(availableParallelism() / 2))

let failed = false
for (const project of projects) {
  const cache = ['--incremental', '--tsBuildInfoFile', `node_modules/.cache/types/${project}/tsbuildinfo`]
  const { status } = spawnSync(
    process.execPath,
    ['node_modules/typescript/bin/tsc', '--noEmit', '-p', project, '--checkers', String(checkers), ...cache],
    {
      cwd: root,
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  )
  console.log(`${status === 0 ? 'ok  ' : 'FAIL'} types ${project}`)
  failed ||= status !== 0
}
process.exit(failed ? 1 : 0)
