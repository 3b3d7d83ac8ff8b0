/**
 * Builds the server and the command line: cmd/main.ts and its packages to dist/*.js.
 *
 * Each role is a separate chunk, loaded when it starts. Packages are bundled, because loading their hundreds
 * of files would dominate startup time. Packages with native code stay external and are loaded from
 * node_modules. Only those are `dependencies` in package.json.
 */
import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vite'

/**
 * These locate native code or data files relative to their own path. `pg-native` is an optional import of
 * `pg` and is not installed.
 */
export const outside = ['lmdb', 'msgpackr', 'msgpackr-extract', '@uwsjs/core', 'pg-native', 'sharp']

/** fontkit's Unicode tables. The module for Node reads them from a file, but this one has them inline and can be bundled. */
const unicodeTables = fileURLToPath(
  new URL('node_modules/unicode-properties/binaryTrie.browser.js', import.meta.url),
)

export default defineConfig({
  publicDir: false,
  resolve: { alias: { '#binary-trie': unicodeTables } },
  ssr: { noExternal: true, external: outside },
  build: {
    ssr: true,
    target: 'node26',
    minify: false,
    license: { fileName: 'packages.json' },
    sourcemap: true,
    rolldownOptions: {
      input: {
        main: 'cmd/main.ts',
        'pdf-worker': 'lib/pdf/worker.ts',
        'member-replica': 'deployment/members/replica-main.ts',
        // The process that `martillo/testing` starts. scripts/build/build-client.mjs builds what applications import.
        'test-server-main': 'cmd/test-server-main.ts',
      },
      // These only pass on exports. Without this, a command that imports one name would load the code of all.
      treeshake: {
        moduleSideEffects: [{ test: /clients[\\/](cli|core)[\\/]index\.ts$/, sideEffects: false }],
      },
      output: {
        entryFileNames: '[name].js',
        chunkFileNames: '[name]-[hash].js',
        sourcemapExcludeSources: true,
        // Dropping comments speeds up start-up. ASCII output lets V8 keep the source in one byte per character, not two.
        comments: { legal: true, annotation: false, jsdoc: false },
        minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
      },
    },
  },
})
