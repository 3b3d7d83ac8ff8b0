/**
 * npm's `prepare` step: builds dist/ after `npm ci`, before `npm pack`, and during an install from a git URL.
 *
 * A global install from git needs two repairs. npm clones the repository and runs `npm install` in the clone, but
 * passes `--global` on to that command. So the build tools are not installed, and the destination folder is replaced
 * by a link to the clone, which npm deletes afterwards.
 *
 * `bundleDependencies` in package.json belongs to this workaround. npm unpacks a package that bundles anything before
 * its other dependencies, so nothing else is writing to the destination while it is a link.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import '../../cmd/require-node.mjs'

const root = realpathSync(fileURLToPath(new URL('../..', import.meta.url)))
const { env } = process

/** Runs the npm that started this script, and exits if it fails. */
function runNpm(args, stdout) {
  const options = { cwd: root, encoding: 'utf8', stdio: ['ignore', stdout, 'inherit'] }
  const result = spawnSync(process.execPath, [env.npm_execpath, ...args], options)
  if (result.status !== 0) process.exit(result.status ?? 1)
  return result.stdout
}

function restoreGlobalDestination() {
  const destination = join(runNpm(['root', '--global'], 'pipe').trim(), env.npm_package_name)
  const isLink = lstatSync(destination, { throwIfNoEntry: false })?.isSymbolicLink()
  if (!isLink || realpathSync(destination) !== root) return
  unlinkSync(destination)
  mkdirSync(destination)
}

const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global'
// npm sets this variable only while it prepares a git clone. `npm install -g .` and `npm link` want their link.
if (isGlobal && env._PACOTE_NO_PREPARE_ !== undefined) restoreGlobalDestination()

if (!existsSync(join(root, 'node_modules/vite'))) {
  if (!isGlobal) {
    console.error('Building Martillo needs its development dependencies. Run `npm ci --include=dev`.')
    process.exit(1)
  }
  const here = ['--global=false', '--location=project', `--prefix=${root}`]
  runNpm(['ci', ...here, '--include=dev', '--ignore-scripts', '--no-audit', '--no-fund'], process.stderr)
}

await import('./build.mjs')
