/**
 * Builds the JavaScript client, for `martillo/client` in dist/ and for the package `martillo-client`: one file for each
 * entry point, and type declarations. The JavaScript imports no package. The types need `zod`, because the frames' types refer to it.
 */
import { spawnSync } from 'node:child_process'
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { builtinModules } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, esmExternalRequirePlugin } from 'vite'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** The files and their sources. Each is built separately, so that none imports a shared chunk. */
export const clientEntries = {
  'index.js': 'clients/core/index.ts',
  'api.js': 'clients/core/api/index.ts',
  'billing.js': 'clients/core/billing/index.ts',
}

/** Takes the place of `index.js` on Node. */
export const nodeClientFile = 'node-client.js'

/** In the server's package, these are in the folder above the others. */
const nodeEntries = {
  [nodeClientFile]: 'clients/node/index.ts',
  'webhooks.js': 'clients/node/webhooks.ts',
  'test-server.js': 'cmd/test-server.ts',
}

/**
 * Jest cannot load an ES module by default, so each entry point has a copy in CommonJS. The packages' `module-sync`
 * condition keeps Node's own `require` on the ES module, so that a program has only one copy of each class.
 * @type {(file: string) => string}
 */
export const nameCommonJs = (file) => file.replace(/\.js$/, '.cjs')

/** @type {(file: string) => { format: string, entryFileNames: string }[]} */
const listOutputs = (file) => [
  { format: 'es', entryFileNames: file },
  { format: 'cjs', entryFileNames: nameCommonJs(file) },
]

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
        // Keeps private fields, which iOS 15 has. client-package.test.ts checks the syntax, and the compiler the built-ins.
        target: 'es2022',
        outDir: folder,
        emptyOutDir: false,
        modulePreload: false,
        rolldownOptions: {
          input,
          preserveEntrySignatures: 'strict',
          output: listOutputs(entryFileNames),
        },
      },
    })
  writeTypes(folder, nodeSources)
  copyFileSync(join(root, 'clients/core/README.md'), join(folder, 'README.md'))

  const isAlone = nodeSources.length === 0
  const outDir = isAlone ? folder : join(folder, '..')
  for (const file of isAlone ? [nodeClientFile] : Object.keys(nodeEntries))
    for (const output of listOutputs(file)) await buildForNode(outDir, nodeEntries[file], output)
}

/**
 * Builds an entry point for Node so that an application can bundle it again, in either format. Its ES module may therefore
 * use neither `require`, which a bundled ES module lacks, nor `createRequire(import.meta.url)`, which fails in CommonJS.
 * @type {(outDir: string, input: string, output: { format: string, entryFileNames: string }) => Promise<unknown>}
 */
function buildForNode(outDir, input, output) {
  return build({
    root,
    configFile: false,
    logLevel: 'warn',
    publicDir: false,
    ssr: { noExternal: true },
    plugins: output.format === 'es' ? [esmExternalRequirePlugin({ external: builtinModules })] : [],
    // Leaves out the optional native helpers of `ws`.
    define: { 'process.env.WS_NO_BUFFER_UTIL': 'true', 'process.env.WS_NO_UTF_8_VALIDATE': 'true' },
    build: {
      ssr: true,
      target: 'node26',
      outDir,
      emptyOutDir: false,
      rolldownOptions: { input, output: { ...output, polyfillRequire: false } },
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
