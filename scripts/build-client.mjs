/**
 * Builds the JavaScript client, for `martillo/client` in dist/ and for the package `martillo-client`: one file for each
 * entry point, and type declarations. The JavaScript imports nothing. The types need `zod`, because the frames' types refer to it.
 */
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'

const root = fileURLToPath(new URL('..', import.meta.url))

/** The files and their sources. Each is built separately, so that none imports a shared chunk. */
export const clientEntries = {
  'index.js': 'clients/core/index.ts',
  'api.js': 'clients/core/api/index.ts',
  'billing.js': 'clients/core/billing/index.ts',
  'live.js': 'clients/core/live-sales.ts',
}

/**
 * Writes the client into `folder`, and the types of its entry points and of `nodeSources` into its subfolder `types`.
 * @type {(folder: string, nodeSources?: readonly string[]) => Promise<void>}
 */
export async function buildClient(folder, nodeSources = []) {
  for (const [entryFileNames, input] of Object.entries(clientEntries))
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
  writeTypes(folder, nodeSources)
}

/** @type {(folder: string, nodeSources: readonly string[]) => void} */
function writeTypes(folder, nodeSources) {
  const types = join(folder, 'types')
  const project = join(folder, 'tsconfig.json')
  const compilerOptions = {
    noEmit: false,
    noCheck: true,
    declaration: true,
    emitDeclarationOnly: true,
    outDir: types,
    rootDir: root,
    types: nodeSources.length === 0 ? [] : ['node'],
  }
  const include = [...Object.values(clientEntries), ...nodeSources].map((source) => join(root, source))
  writeFileSync(project, JSON.stringify({ extends: join(root, 'tsconfig.json'), compilerOptions, include }))

  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const { status } = spawnSync(process.execPath, [tsc, '-p', project], {
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  rmSync(project)
  if (status !== 0) throw new Error('the types of the client cannot be built')

  for (const name of readdirSync(types, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.d.ts')) continue
    const path = join(types, name)
    // The compiler keeps `.ts` extensions in declaration imports, which other projects reject.
    writeFileSync(path, readFileSync(path, 'utf8').replace(/(['"]\.{1,2}\/[^'"]+)\.ts(['"])/g, '$1.js$2'))
  }
}
