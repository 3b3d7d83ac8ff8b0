/** The package as users install it from a tarball, into a project or globally. Installing needs the npm registry. */
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import {
  expectWorkingCommand,
  hasRegistry,
  installGlobally,
  installPackage,
  packBuild,
} from '../support/package.ts'
import { removeFolder, temporaryFolder } from '../support/processes.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

test('the tarball holds the build and no sources, tests or source maps', async () => {
  const { files: packedFiles } = await packBuild()
  expect(packedFiles).toEqual(
    expect.arrayContaining([
      'dist/main.js',
      'dist/web/index.html',
      'dist/fonts/DejaVuSans.ttf',
      'dist/LICENSE-packages.md',
      'dist/sbom.cdx.json',
    ]),
  )
  const others = packedFiles.filter((path) => !/^(dist|node_modules\/commander)\//.test(path))
  expect(others.sort()).toEqual(['CHANGELOG.md', 'LICENSE', 'README.md', 'package.json'])
  expect(packedFiles.filter((path) => /^dist\/.*(\.map|(?<!\.d)\.ts)$/.test(path))).toEqual([])
})

const installInProject = async (): Promise<string> =>
  installPackage((await packBuild()).tarball, 'in a project', join(folder, 'project'))

test.runIf(hasRegistry()).each([
  ['in a project', installInProject],
  ['globally', installGlobally],
])(
  'installed from a tarball %s, it starts a server and sells a lot',
  async (_, install) => await expectWorkingCommand(await install(), folder),
  1_800_000,
)
