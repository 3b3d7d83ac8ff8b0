/** The package as users install it from a tarball, into a project or globally. Installing needs the npm registry. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { once } from 'es-toolkit'
import { build } from 'esbuild'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import {
  expectWorkingCommand,
  hasRegistry,
  installGlobally,
  installPackage,
  packBuild,
  runProgram,
} from '../support/package.ts'
import { removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'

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

const project = join(folder, 'project')
const installInProject = once(
  async (): Promise<string> => installPackage((await packBuild()).tarball, 'in a project', project),
)

test.runIf(hasRegistry()).each([
  ['in a project', installInProject],
  ['globally', installGlobally],
])(
  'installed from a tarball %s, it starts a server and sells a lot',
  async (_, install) => await expectWorkingCommand(await install(), folder),
  1_800_000,
)

/** What an application does with each entry point, and the result. `martillo/testing` is never shipped. */
const uses: Record<string, readonly [code: string, result: unknown]> = {
  './client': ['client.connect(url, { lazy: true }).session.opened().then(() => "open")', 'open'],
  './client/api': ['api.createApi(http).listAuctions()', { auctions: [] }],
  './client/billing': [
    'billing.listInvoices(http, { auctionId: "a1" }).catch(({ name }) => name)',
    'ProblemError',
  ],
  './webhooks': [
    '(async () => webhooks.readWebhook("whsec_AAAA", "{}", {}))().catch(({ name }) => name)',
    'WebhookVerificationError',
  ],
}

function writeApplication(file: string, url: string): void {
  const imports = Object.keys(uses).map((entry) => {
    const name = entry.split('/').at(-1)
    const from = entry.replace('.', 'martillo')
    return file.endsWith('.mjs') ? `import * as ${name} from '${from}'` : `const ${name} = require('${from}')`
  })
  const calls = Object.values(uses).map(([code]) => code)
  const program = `const url = '${url}'
    const http = client.connectHttp(url)
    Promise.all([${calls}]).then((results) => console.log(JSON.stringify(results)))`
  writeFileSync(file, [...imports, program].join('\n'))
}

test.runIf(hasRegistry())(
  'CLIENT70 each entry point that an application ships runs as ESM and CommonJS, bundled and not',
  async () => {
    const typed = Object.entries(manifest.exports).filter(([, target]) => typeof target === 'object')
    expect([...Object.keys(uses), './testing'].sort()).toEqual(typed.map(([entry]) => entry).sort())
    await installInProject()
    const house = await startHouse({ dataDir: join(folder, 'data') })
    onTestFinished(async () => void (await house.stop()))

    const programs: string[] = []
    for (const name of ['app.mjs', 'app.cjs']) {
      const source = join(project, name)
      writeApplication(source, house.url)
      programs.push(source)

      // esbuild cannot turn a `require` of Node's own modules into ESM, whichever package has one.
      for (const format of name === 'app.mjs' ? (['esm', 'cjs'] as const) : (['cjs'] as const)) {
        // Outside the project, so that a bundle cannot fall back on node_modules.
        const outfile = join(folder, `${name}.${format === 'esm' ? 'mjs' : 'cjs'}`)
        const { warnings } = await build({
          absWorkingDir: project,
          entryPoints: [source],
          bundle: true,
          platform: 'node',
          format,
          outfile,
        })
        expect(warnings).toEqual([])
        programs.push(outfile)
      }
    }

    const results = Object.values(uses).map(([, result]) => result)
    for (const program of programs)
      expect(JSON.parse(await runProgram(process.execPath, [program], folder)), program).toMatchObject(
        results,
      )
  },
  1_800_000,
)
