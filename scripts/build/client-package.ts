/**
 * `npm run tool -- client:package [FOLDER]`: builds the npm package `martillo-client` from clients/core, and
 * packs it into FOLDER (default: the current folder).
 *
 * It is `martillo/client` without the server. Source: clients/core/README.md.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildClient, clientEntries, nameCommonJs, nodeClientFile } from './build-client.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
/** TypeScript takes a declaration's module format from its folder, so CommonJS needs a copy. */
const commonJsTypes = 'types-commonjs'

/** Writes the package into a folder that exists. */
export async function makeClientPackage(folder: string): Promise<void> {
  await buildClient(folder)
  cpSync(join(folder, 'types'), join(folder, commonJsTypes), { recursive: true })
  writeFileSync(join(folder, commonJsTypes, 'package.json'), '{ "type": "commonjs" }\n')
  cpSync(join(root, 'LICENSE'), join(folder, 'LICENSE'))
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest(), null, 2)}\n`)
}

function listFormats(file: string, source: string): object {
  const asModule = { types: `./types/clients/core/${source}.d.ts`, default: file }
  const asCommonJs = { types: `./${commonJsTypes}/clients/core/${source}.d.ts`, default: nameCommonJs(file) }
  return { 'module-sync': asModule, require: asCommonJs, default: asModule }
}

function manifest(): object {
  const own = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    version: string
    license: string
    dependencies: Record<string, string>
  }
  return {
    name: 'martillo-client',
    version: own.version,
    description:
      'Client of a Martillo auction house: bids that count once, watches without a gap, the time of the house.',
    license: own.license,
    keywords: ['auction', 'bidding', 'realtime', 'websocket'],
    type: 'module',
    engines: { node: '>=26' },
    sideEffects: false,
    main: './index.js',
    types: './types/clients/core/index.d.ts',
    exports: {
      '.': { node: listFormats(`./${nodeClientFile}`, 'index'), ...listFormats('./index.js', 'index') },
      './api': listFormats('./api.js', 'api/index'),
      './billing': listFormats('./billing.js', 'billing/index'),
    },
    typesVersions: {
      '*': {
        api: ['./types/clients/core/api/index.d.ts'],
        billing: ['./types/clients/core/billing/index.d.ts'],
      },
    },
    files: [
      ...[...Object.keys(clientEntries), nodeClientFile].flatMap((file) => [file, nameCommonJs(file)]),
      'types',
      commonJsTypes,
    ],
    dependencies: { zod: own.dependencies['zod'] },
  }
}

/** Packs a package as `npm publish` would, and returns the archive's path. */
export function packed(folder: string, destination: string): string {
  const { error, status, stderr, stdout } = spawnSync(
    'npm',
    ['pack', '--json', '--ignore-scripts', '--pack-destination', destination],
    { cwd: folder, encoding: 'utf8', shell: process.platform === 'win32' },
  )
  if (status !== 0) throw new Error(`npm pack failed: ${error?.message ?? stderr}`)
  const name = /martillo-client-[^"]*\.tgz/.exec(stdout)?.[0]
  if (name === undefined) throw new Error(`npm pack names no archive: ${stdout}`)
  return join(destination, name)
}

if (import.meta.url === new URL(`file://${process.argv[1]}`).href) {
  const folder = mkdtempSync(join(root, '.dist-client-'))
  try {
    await makeClientPackage(folder)
    console.log(packed(folder, resolve(process.argv[2] ?? '.')))
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
