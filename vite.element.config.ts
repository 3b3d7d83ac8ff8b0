/**
 * Builds `<martillo-auction>` to one file, dist/web/martillo-auction.js, or with `--mode client` the JavaScript client to
 * dist/web/martillo-client.js.
 *
 * Invariant: each imports nothing and inlines its styles, because pages on other origins load it alone.
 */
import { defineConfig } from 'vite'

const element = { input: 'clients/web/element/index.tsx', file: 'martillo-auction.js' }
const client = { input: 'clients/core/index.ts', file: 'martillo-client.js' }

export default defineConfig(({ mode }) => {
  const { file, input } = mode === 'client' ? client : element
  return {
    root: 'clients/web/element',
    publicDir: false,
    build: {
      emptyOutDir: false,
      target: ['ios15', 'safari15', 'chrome100', 'firefox100'],
      modulePreload: false,
      license: { fileName: 'packages.json' },
      rolldownOptions: {
        input,
        preserveEntrySignatures: 'strict',
        output: { format: 'es', entryFileNames: file },
      },
    },
  }
})
