/**
 * Builds the web pages: clients/web to dist/web.
 *
 * Invariant: nothing is inlined, so that the page runs under `default-src 'self'`.
 */
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { defineConfig, type Plugin } from 'vite'

const house = process.env['MARTILLO_URL'] ?? 'http://127.0.0.1:8080'
const houseFolders =
  '^/(auctions|sales|streams|blocks|house|share|sign-in|push|dead-letters|backups|pictures(?!/demo)|bids|board|buyers|tokens|auction|up|livez|readyz)(/|\\?|$)'

/** Tells public/warm-up.js the hashed names of the files that it fetches ahead. */
const nameBidderPages: Plugin = {
  name: 'name-bidder-pages',
  transformIndexHtml(html, { bundle = {} }) {
    const files = Object.keys(bundle).filter((name) => /^assets\/(lot-page|bidder-pages)-/.test(name))
    return files.length === 0
      ? html
      : html.replace('warm-up.js"', `$& data-bidder-pages="${files.join(' ')}"`)
  },
}

/** Vite wraps every `import()` in a helper that loads its files once. This puts ours, which retries, in its place. */
const retryImports: Plugin = {
  name: 'retry-imports',
  apply: 'build',
  enforce: 'pre',
  load: {
    filter: { id: /vite\/preload-helper/ },
    handler() {
      const loader = join(import.meta.dirname, 'clients/web/base/load-code.ts')
      return `export { loadCode as __vitePreload } from ${JSON.stringify(loader)}`
    },
  },
}

/** For each module of the client that bidders do not need: its importer, its path there, and what the pages take instead. */
const standIns = [
  ['http-requester.ts', './upload.ts', 'lazy-upload.ts'],
  ['session.ts', './exchange/book-watches.ts', 'lazy-book-watches.ts'],
  ['http.ts', '../exchange/post-queues.ts', 'lazy-post-queues.ts'],
  ['pending-requests.ts', './order-queues.ts', 'no-order-queues.ts'],
] as const

/** Keeps that code out of a bidder's first load. The client's other builds are one file each. */
const useStandIns: Plugin = {
  name: 'use-stand-ins',
  enforce: 'pre',
  resolveId(source, importer) {
    const [, , standIn] = standIns.find(([from, path]) => source === path && importer?.endsWith(from)) ?? []
    return standIn && this.resolve(fileURLToPath(new URL(`clients/web/base/${standIn}`, import.meta.url)))
  },
}

/** A page in Spanish has loaded its texts before it starts. */
const notForBidders = /clients\/web\/((office|desk|staff|tour)\/|base\/all-spanish)/

/** Tells preload.ts every file that a bidder's page can come to need, nearest to the entry point first. */
const listBidderFiles: Plugin = {
  name: 'list-bidder-files',
  generateBundle: {
    order: 'post',
    handler(_, bundle) {
      const chunks = Object.values(bundle).filter((file) => file.type === 'chunk')
      const findNames = (source: RegExp): string[] =>
        chunks
          .filter(({ facadeModuleId }) => source.test(facadeModuleId ?? ''))
          .map(({ fileName }) => fileName)
      const leftOut = findNames(notForBidders)
      const files = new Set(findNames(/clients\/web\/index\.html$/))
      for (const name of files) {
        const chunk = bundle[name]
        if (chunk?.type !== 'chunk') continue
        const later = chunk.dynamicImports.filter((other) => !leftOut.includes(other))
        for (const other of [...chunk.imports, ...(chunk.viteMetadata?.importedCss ?? []), ...later])
          files.add(other)
      }
      const source = JSON.stringify([...files].filter((name) => name in bundle))
      this.emitFile({ type: 'asset', fileName: 'bidder-files.json', source })
    },
  },
}

interface ModuleGraph {
  getModuleInfo(
    id: string,
  ): { readonly importers: readonly string[]; readonly dynamicImporters: readonly string[] } | null
}

/** Lists the targets of `import()` whose download includes a module. */
function listLoaders(id: string, graph: ModuleGraph): string[] {
  const dependents = new Set([id])
  for (const dependent of dependents)
    for (const importer of graph.getModuleInfo(dependent)?.importers ?? []) dependents.add(importer)

  return [...dependents].filter((dependent) => graph.getModuleInfo(dependent)?.dynamicImporters.length)
}

/**
 * The office's code is grouped by who else loads it, from the fewest readers to the most. A module goes to the last group that has
 * one of its loaders, so the chunks import each other one way. Code that a guest needs for bidding fits none, and stays in small files.
 */
const officeChunks = [
  { name: 'office', loaders: /clients\/(web\/office|spreadsheets)\// },
  { name: 'staff-parts', loaders: /clients\/web\/(desk|staff)\// },
  {
    name: 'page-parts',
    loaders: /clients\/web\/(proofs\/|trade\/|account\/account-page|lot\/(seller-controls|draft-preview))/,
  },
  { name: 'bill-parts', loaders: /clients\/web\/(invoices\/|orders\/|account\/bids-page|lot\/lot-purchase)/ },
] as const

function chooseOfficeChunk(id: string, graph: ModuleGraph): string | undefined {
  const loaders = listLoaders(id, graph)
  if (!loaders.some((loader) => loader.endsWith('/office/office.tsx'))) return undefined

  const places = loaders.map((loader) => officeChunks.findIndex((chunk) => chunk.loaders.test(loader)))
  return places.includes(-1) ? undefined : officeChunks[Math.max(...places)]?.name
}

export default defineConfig({
  root: 'clients/web',
  base: './',
  // The usual build of the parser needs Node's Buffer.
  resolve: { alias: { 'csv-parse/sync': 'csv-parse/browser/esm/sync' } },
  plugins: [nameBidderPages, retryImports, useStandIns, listBidderFiles],
  build: {
    outDir: '../../dist/web',
    emptyOutDir: true,
    target: ['ios15', 'safari15', 'chrome100', 'firefox100'],
    assetsInlineLimit: 0,
    license: { fileName: 'packages.json' },
    // In kB. The API reference and the video player are large, and load on demand. `web:size` guards a bidder's first load.
    chunkSizeWarningLimit: 2_000,
    modulePreload: {
      polyfill: false,
      // Vite names no files for a script without dependencies, which would then not be retried.
      resolveDependencies: (file, files, { hostType }) =>
        hostType === 'js' && files.length === 0 ? [file] : files,
    },
    rollupOptions: {
      input: ['clients/web/index.html', 'clients/web/docs/index.html', 'clients/web/video/index.html'],
      // The client's entry point also names its code for polling, which pages load on demand.
      treeshake: { moduleSideEffects: [{ test: /clients[\\/]core[\\/]/, sideEffects: false }] },
      // Code that later views share would otherwise split each of these into dozens of files, which compress badly
      // and queue for the browser's six connections.
      output: {
        codeSplitting: {
          groups: [
            {
              name: 'polling',
              test: /core[\\/]polling[\\/]/,
              priority: 4,
              includeDependenciesRecursively: false,
            },
            { name: 'first', tags: ['$initial'], test: /(?<!main)\.(tsx?|m?js)$/, priority: 3 },
            {
              name: 'lot-page',
              test: /[\\/](lot-page\.tsx|account[\\/]background\.tsx)$/,
              priority: 2,
            },
            { name: 'bidder-pages', test: /web[\\/]bidder-pages\.ts$/, priority: 1 },
            { name: 'giving', test: /giving[\\/]giving\.tsx$/ },
            { name: chooseOfficeChunk, debugName: 'office', includeDependenciesRecursively: false },
          ],
        },
      },
    },
  },
  server: {
    host: '127.0.0.1',
    proxy: { [houseFolders]: house, '/ws': { target: house.replace(/^http/, 'ws'), ws: true } },
  },
})
