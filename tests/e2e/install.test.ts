/**
 * The package as users install it: from a tarball or a git URL, into a project or globally.
 *
 * Installing needs the npm registry. An install from git takes minutes, because npm builds the clone, so only the
 * global one runs by default; TEST_ALL_INSTALLS=1 adds the other. Both install the last commit, not the working tree.
 */
import { spawn } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { hasRegistry, installPackage, packBuild, runProgram, userEnv } from '../support/package.ts'
import { collect, listening, removeFolder, root, temporaryFolder } from '../support/processes.ts'

const folder = temporaryFolder()
const hasGit = existsSync(join(root, '.git'))
const canInstall = hasRegistry()

let tarball: string
let packedFiles: string[]

beforeAll(async () => {
  const packed = await packBuild(folder)
  tarball = packed.tarball
  packedFiles = packed.files
})
afterAll(() => removeFolder(folder))

test('the tarball holds the build and no sources, tests or source maps', () => {
  expect(packedFiles).toEqual(expect.arrayContaining(['dist/main.js', 'dist/web/index.html']))
  const others = packedFiles.filter((path) => !/^(dist|node_modules\/commander)\//.test(path))
  expect(others.sort()).toEqual(['CHANGELOG.md', 'LICENSE', 'README.md', 'package.json'])
  expect(packedFiles.filter((path) => /^dist\/.*\.(map|ts)$/.test(path))).toEqual([])
})

async function sellLot(command: string, cwd: string) {
  const server = spawn(command, ['start', '--json', '--port', '0'], { cwd, env: userEnv })
  const { exit } = collect(server)
  try {
    const { url } = await listening(server, exit.then(JSON.stringify))
    expect(await (await fetch(url)).text()).toContain('<script')
    const martillo = async (...args: string[]) =>
      JSON.parse(await runProgram(command, [...args, '--url', url, '--json'], cwd))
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
  test.runIf(canInstall && isWanted)(
    `installed from ${from} ${scope}, it starts a server and sells a lot`,
    async () => {
      const place = join(folder, `${from} ${scope}`.replaceAll(' ', '-'))
      const command = await installPackage(
        from === 'git' ? `git+${pathToFileURL(root)}` : tarball,
        scope,
        place,
      )
      const cwd = join(place, 'my sale')
      mkdirSync(cwd)
      expect(await runProgram(command, ['--version'], cwd)).toBe(`${manifest.version}\n`)
      expect(await sellLot(command, cwd)).toMatchObject({ status: 'sold', price: 1_250 })
    },
    1_800_000,
  )
}
