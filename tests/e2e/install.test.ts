/**
 * The package as users install it: from a tarball or a git URL, into a project or globally.
 *
 * Installing needs the npm registry. An install from git takes minutes, because npm builds the clone, so only the
 * global one runs by default; TEST_ALL_INSTALLS=1 adds the other. Both install the last commit, not the working tree.
 */
import { spawn } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import {
  builtMain,
  collect,
  hasTool,
  listening,
  removeFolder,
  root,
  succeeded,
  temporaryFolder,
} from '../support/processes.ts'

const folder = temporaryFolder()
// `npm test` exports settings that would send a nested npm back to this checkout.
const env = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) => !/^npm_(package|lifecycle|config_(local_|global_)?prefix)/.test(name),
  ),
)
const hasRegistry = hasTool('the npm registry', 'npm', ['view', 'commander', 'version', '--fetch-retries=0'])
const hasGit = existsSync(join(root, '.git'))

async function run(command: string, args: readonly string[], cwd: string) {
  const child = spawn(command, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] })
  return succeeded(await collect(child).exit).stdout
}

let tarball: string
let packedFiles: string[]

beforeAll(async () => {
  // A copy is packed because npm 10 runs `prepare` despite --ignore-scripts, which would replace dist/ under other tests.
  const copy = join(folder, 'checkout')
  const isNeeded = (path: string) =>
    !/[/\\](node_modules|\.git|\.dist-.*|data)$/.test(path.slice(root.length - 1))
  cpSync(dirname(dirname(builtMain())), copy, { recursive: true, filter: isNeeded })
  for (const name of manifest.bundleDependencies)
    cpSync(join(root, 'node_modules', name), join(copy, 'node_modules', name), { recursive: true })
  writeFileSync(join(copy, 'scripts/prepare.mjs'), '')
  const [packed] = Object.values<{ filename: string; files: { path: string }[] }>(
    JSON.parse(await run('npm', ['pack', '--json', '--pack-destination', folder], copy)),
  )
  tarball = join(folder, packed?.filename ?? '')
  packedFiles = packed?.files.map(({ path }) => path) ?? []
})
afterAll(() => removeFolder(folder))

test('the tarball holds the build and no sources, tests or source maps', () => {
  expect(packedFiles).toEqual(expect.arrayContaining(['dist/main.js', 'dist/web/index.html']))
  const others = packedFiles.filter((path) => !/^(dist|node_modules\/commander)\//.test(path))
  expect(others.sort()).toEqual(['CHANGELOG.md', 'LICENSE', 'README.md', 'package.json'])
  expect(packedFiles.filter((path) => /^dist\/.*\.(map|ts)$/.test(path))).toEqual([])
})

/** Installs the package, and returns the path of its command. */
async function install(source: string, scope: string, place: string) {
  const args = ['install', source, '--prefer-offline', '--no-audit', '--no-fund']
  mkdirSync(place)
  if (scope === 'globally') {
    await run('npm', [...args, '--global', '--prefix', place], place)
    return join(place, 'bin/martillo')
  }
  writeFileSync(join(place, 'package.json'), '{}')
  await run('npm', args, place)
  return join(place, 'node_modules/.bin/martillo')
}

async function sellLot(command: string, cwd: string) {
  const server = spawn(command, ['start', '--json', '--port', '0'], { cwd, env })
  const { exit } = collect(server)
  try {
    const { url } = await listening(server, exit.then(JSON.stringify))
    expect(await (await fetch(url)).text()).toContain('<script')
    const martillo = async (...args: string[]) =>
      JSON.parse(await run(command, [...args, '--url', url, '--json'], cwd))
    const { id } = await martillo('auction', 'create', '--title', 'A clock', '--opening', '10')
    await martillo('bid', id, '12.50', '--exact')
    await martillo('auction', 'close', id)
    return await (await fetch(`${url}/auctions/${id}`)).json()
  } finally {
    server.kill()
    await exit
  }
}

for (const [from, scope, isWanted] of [
  ['a tarball', 'in a project', true],
  ['a tarball', 'globally', true],
  ['git', 'globally', hasGit],
  ['git', 'in a project', hasGit && process.env['TEST_ALL_INSTALLS'] === '1'],
] as const) {
  test.runIf(hasRegistry && isWanted)(
    `installed from ${from} ${scope}, it starts a server and sells a lot`,
    async () => {
      const place = join(folder, `${from} ${scope}`.replaceAll(' ', '-'))
      const command = await install(from === 'git' ? `git+${pathToFileURL(root)}` : tarball, scope, place)
      const cwd = join(place, 'my sale')
      mkdirSync(cwd)
      expect(await run(command, ['--version'], cwd)).toBe(`${manifest.version}\n`)
      expect(await sellLot(command, cwd)).toMatchObject({ status: 'sold', price: 1_250 })
    },
    1_800_000,
  )
}
