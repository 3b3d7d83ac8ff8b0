/**
 * `npm run tool -- client:package [FOLDER]`: builds the npm package `martillo-client` from clients/core, and
 * packs it into FOLDER (default: the current folder).
 *
 * The package has one JavaScript file per entry point, plus type declarations. The JavaScript imports
 * nothing; `zod` is a dependency only because the frame types refer to it. Source: clients/core/README.md.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'

const root = fileURLToPath(new URL('..', import.meta.url))

/** The package's files and their sources. Each is built separately, so that neither imports a shared chunk. */
const entries = {
  'index.js': 'clients/core/index.ts',
  'api.js': 'clients/core/api/index.ts',
  'billing.js': 'clients/core/billing/index.ts',
  'live.js': 'clients/core/live-sales.ts',
}

/** Writes the package into a folder that exists. */
export async function makeClientPackage(folder: string): Promise<void> {
  for (const [entryFileNames, input] of Object.entries(entries))
    await build({
      root,
      configFile: false,
      logLevel: 'warn',
      publicDir: false,
      build: {
        target: 'es2022',
        outDir: folder,
        emptyOutDir: false,
        modulePreload: false,
        rolldownOptions: {
          input,
          preserveEntrySignatures: 'strict',
          output: { format: 'es', entryFileNames },
        },
      },
    })
  makeTypes(folder)
  for (const [from, to] of [
    ['clients/core/README.md', 'README.md'],
    ['LICENSE', 'LICENSE'],
  ] as const)
    cpSync(join(root, from), join(folder, to))
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest(), null, 2)}\n`)
}

function manifest(): object {
  const own = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    version: string
    license: string
    devDependencies: Record<string, string>
  }
  return {
    name: 'martillo-client',
    version: own.version,
    description:
      'Client of a Martillo auction house: bids that count once, watches without a gap, the time of the house.',
    license: own.license,
    keywords: ['auction', 'bidding', 'realtime', 'websocket'],
    type: 'module',
    sideEffects: false,
    main: './index.js',
    types: './types/clients/core/index.d.ts',
    exports: {
      '.': { types: './types/clients/core/index.d.ts', default: './index.js' },
      './api': { types: './types/clients/core/api/index.d.ts', default: './api.js' },
      './billing': { types: './types/clients/core/billing/index.d.ts', default: './billing.js' },
      './live': { types: './types/clients/core/live-sales.d.ts', default: './live.js' },
    },
    typesVersions: {
      '*': {
        api: ['./types/clients/core/api/index.d.ts'],
        billing: ['./types/clients/core/billing/index.d.ts'],
        live: ['./types/clients/core/live-sales.d.ts'],
      },
    },
    files: [...Object.keys(entries), 'types'],
    dependencies: { zod: own.devDependencies['zod'] },
  }
}

function makeTypes(folder: string): void {
  const types = join(folder, 'types')
  const project = join(folder, 'tsconfig.json')
  writeFileSync(
    project,
    JSON.stringify({
      extends: join(root, 'tsconfig.json'),
      compilerOptions: {
        ...{ noEmit: false, declaration: true, emitDeclarationOnly: true, outDir: types, rootDir: root },
        ...{ types: [], lib: ['es2023'] },
      },
      include: Object.values(entries).map((source) => join(root, source)),
      exclude: [],
    }),
  )
  const { status } = spawnSync(
    process.execPath,
    [join(root, 'node_modules/typescript/bin/tsc'), '-p', project],
    {
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  )
  rmSync(project)
  if (status !== 0) throw new Error('the types of the client cannot be made')
  for (const name of readdirSync(types, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.d.ts')) continue
    const path = join(types, name)
    // The compiler keeps `.ts` extensions in declaration imports, which other projects reject.
    writeFileSync(path, readFileSync(path, 'utf8').replace(/(['"]\.{1,2}\/[^'"]+)\.ts(['"])/g, '$1.js$2'))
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
