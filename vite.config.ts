/**
 * Builds the web pages: clients/web to dist/web.
 *
 * Invariant: nothing is inlined, so that the page runs under `default-src 'self'`.
 */
import { defineConfig, type Plugin } from 'vite'

const house = process.env['MARTILLO_URL'] ?? 'http://127.0.0.1:8080'
const houseFolders =
  '^/(auctions|sales|streams|blocks|house|share|sign-in|push|dead-letters|backups|pictures(?!/demo)|bids|buyers|tokens|auction|up|livez|readyz)(/|\\?|$)'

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

export default defineConfig({
  root: 'clients/web',
  base: './',
  plugins: [nameBidderPages],
  build: {
    outDir: '../../dist/web',
    emptyOutDir: true,
    target: ['ios15', 'safari15', 'chrome100', 'firefox100'],
    assetsInlineLimit: 0,
    license: { fileName: 'packages.json' },
    // In kB. The API reference and the video player are large, and load on demand. `web:size` guards a bidder's first load.
    chunkSizeWarningLimit: 2_000,
    modulePreload: { polyfill: false },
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
              test: /core[\\/]poll[\w-]+\.ts$/,
              priority: 4,
              includeDependenciesRecursively: false,
            },
            { name: 'first', tags: ['$initial'], test: /(?<!main)\.(tsx?|m?js)$/, priority: 3 },
            // Other pages use classes of the two style sheets as well.
            {
              name: 'lot-page',
              test: /[\\/](lot-page\.tsx|account[\\/]background\.tsx|(sale|browse)\.css)$/,
              priority: 2,
            },
            { name: 'bidder-pages', test: /web[\\/]bidder-pages\.ts$/, priority: 1 },
            { name: 'giving', test: /giving[\\/]giving\.tsx$/ },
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
