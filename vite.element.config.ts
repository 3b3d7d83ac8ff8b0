/**
 * Builds `<martillo-auction>` to one file, dist/web/martillo-auction.js.
 *
 * Invariant: it imports nothing and inlines its styles, because pages on other origins load it alone.
 */
import { defineConfig } from 'vite'

export default defineConfig({
  root: 'clients/web/element',
  publicDir: false,
  build: {
    emptyOutDir: false,
    target: ['ios15', 'safari15', 'chrome100', 'firefox100'],
    modulePreload: false,
    license: { fileName: 'packages.json' },
    rolldownOptions: {
      input: 'clients/web/element/index.tsx',
      preserveEntrySignatures: 'strict',
      output: { format: 'es', entryFileNames: 'martillo-auction.js' },
    },
  },
})
