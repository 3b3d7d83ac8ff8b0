/** Packs the current build and installs it with npm, as a user would. */
import { spawn } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { hasUws } from './carriers.ts'
import { sellToHighestBidder } from './competing-bids.ts'
import { builtMain, collect, hasTool, listening, root, succeeded } from './processes.ts'
import { oncePerRun } from './run-folder.ts'

/** The environment without the settings that `npm test` exports, which would send a nested npm back to this checkout. */
export const userEnv: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries({ NODE_EXTRA_CA_CERTS: process.env['TEST_EXTRA_CA_CERTS'], ...process.env }).filter(
    ([name]) => !/^npm_(package|lifecycle|config_(local_|global_)?prefix)/.test(name),
  ),
)

export const hasRegistry = (): boolean =>
  hasTool('the npm registry', 'npm', ['view', 'commander', 'version', '--fetch-retries=0'], userEnv)

/** Returns the program's standard output, and throws if it fails. */
export async function runProgram(command: string, args: readonly string[], cwd: string): Promise<string> {
  const child = spawn(command, args, { cwd, env: userEnv, stdio: ['ignore', 'pipe', 'pipe'] })
  return succeeded(await collect(child).exit).stdout
}

/** Packs the build, once for all test files. */
export const packBuild = () => oncePerRun('package', packInto)

async function packInto(folder: string): Promise<{ tarball: string; files: string[] }> {
  // A copy is packed because npm 10 runs `prepare` despite --ignore-scripts, which would replace dist/ under other tests.
  const copy = join(folder, 'checkout')
  const isNeeded = (path: string): boolean =>
    !/[/\\](node_modules|\.git|\.shots|\.dist-.*|data)$/.test(path.slice(root.length))
  cpSync(dirname(dirname(builtMain())), copy, { recursive: true, filter: isNeeded })
  for (const name of manifest.bundleDependencies)
    cpSync(join(root, 'node_modules', name), join(copy, 'node_modules', name), { recursive: true })
  writeFileSync(join(copy, 'scripts/build/prepare.mjs'), '')
  const [packed] = Object.values<{ filename: string; files: { path: string }[] }>(
    JSON.parse(await runProgram('npm', ['pack', '--json', '--pack-destination', folder], copy)),
  )
  return { tarball: join(folder, packed?.filename ?? ''), files: packed?.files.map(({ path }) => path) ?? [] }
}

/** Installs a tarball or a git URL into the new folder `place`, and returns the path of the `martillo` command. */
export async function installPackage(
  source: string,
  scope: 'globally' | 'in a project',
  place: string,
): Promise<string> {
  const args = ['install', source, '--prefer-offline', '--no-audit', '--no-fund']
  if (source.startsWith('git+')) args.push('--allow-git=root')
  mkdirSync(place)
  if (scope === 'globally') {
    await runProgram('npm', [...args, '--global', '--prefix', place], place)
    return join(place, 'bin/martillo')
  }
  writeFileSync(join(place, 'package.json'), '{}')
  await runProgram('npm', args, place)
  return join(place, 'node_modules/.bin/martillo')
}

/** Installs the tarball, or `TEST_PACKAGE`, globally and once for all test files. Returns the path of the `martillo` command. */
export const installGlobally = (): Promise<string> =>
  oncePerRun('installed', async (folder) =>
    installPackage(
      process.env['TEST_PACKAGE'] ?? (await packBuild()).tarball,
      'globally',
      join(folder, 'prefix'),
    ),
  )

async function sellLot(command: string, cwd: string): Promise<void> {
  const server = spawn(command, ['start', '--after-sale', '--json', '--port', '0'], { cwd, env: userEnv })
  const { exit } = collect(server)
  try {
    const { url } = await listening(server, exit.then(JSON.stringify))
    const page = await fetch(url)
    expect(await page.text()).toContain('<script')
    expect(page.headers.has('uwebsockets')).toBe(hasUws)
    const operatorToken = readFileSync(join(cwd, 'data/operator.token'), 'utf8').trim()
    const id = await sellToHighestBidder(operatorToken, url)
    await expect
      .poll(() => runProgram(command, ['after-sale', 'orders', '--url', url, '--json'], cwd), {
        interval: 1_000,
      })
      .toContain(id)
  } finally {
    server.kill()
    await exit
  }
}

/** Checks that an installed command starts a server, sells a lot and creates its order, in a new directory inside `folder`. */
export async function expectWorkingCommand(command: string, folder: string): Promise<void> {
  const cwd = mkdtempSync(join(folder, 'my sale '))
  expect(await runProgram(command, ['--version'], cwd)).toBe(`${manifest.version}\n`)
  await sellLot(command, cwd)
}
