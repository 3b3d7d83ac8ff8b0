/**
 * Builds the JavaScript client, for `martillo/client` in dist/ and for the package `martillo-client`: one file for each
 * entry point, and type declarations. The JavaScript imports nothing. The types need `zod`, because the frames' types refer to it.
 */
import { spawnSync } from 'node:child_process'
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** The files and their sources. Each is built separately, so that none imports a shared chunk. */
export const clientEntries = {
  'index.js': 'clients/core/index.ts',
  'api.js': 'clients/core/api/index.ts',
  'billing.js': 'clients/core/billing/index.ts',
  'live.js': 'clients/core/live-sales.ts',
}

/**
 * Jest cannot load an ES module by default, so each entry point has a copy in CommonJS. The packages' `module-sync`
 * condition keeps Node's own `require` on the ES module, so that a program has only one copy of each class.
 * @type {(file: string) => string}
 */
export const nameCommonJs = (file) => file.replace(/\.js$/, '.cjs')

/**
 * Writes the client and its guide into `folder`, and the types of its entry points and of `nodeSources` into its subfolder `types`.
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
          output: [
            { format: 'es', entryFileNames },
            { format: 'cjs', entryFileNames: nameCommonJs(entryFileNames) },
          ],
        },
      },
    })
  writeTypes(folder, nodeSources)
  copyFileSync(join(root, 'clients/core/README.md'), join(folder, 'README.md'))
  if (nodeSources.length > 0) await buildNodeCommonJs(join(folder, '..'))
}

/**
 * Writes the CommonJS copies of the entry points for Node, beside the ES modules of vite.server.config.ts.
 * @type {(outDir: string) => Promise<unknown>}
 */
function buildNodeCommonJs(outDir) {
  return build({
    root,
    configFile: false,
    logLevel: 'warn',
    publicDir: false,
    ssr: { noExternal: true },
    build: {
      ssr: true,
      target: 'node20.19',
      outDir,
      emptyOutDir: false,
      rolldownOptions: {
        input: {
          'node-client': 'clients/node/index.ts',
          webhooks: 'clients/node/webhooks.ts',
          'test-server': 'cmd/test-server.ts',
        },
        output: { format: 'cjs', entryFileNames: '[name].cjs', chunkFileNames: '[name]-[hash].cjs' },
      },
    },
  })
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
