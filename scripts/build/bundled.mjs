/**
 * `node scripts/build/bundled.mjs FILE ARGUMENTS…`: bundles a script into one JavaScript file and runs it.
 *
 * It is for CPU-heavy scripts: tsx names every function as it is created, which costs the simulator a fifth
 * of its time. The bundle deletes itself when it starts, so a stale one is never run. This file is plain
 * JavaScript because nothing is compiled yet when it runs.
 */
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'vite'

const root = fileURLToPath(new URL('../..', import.meta.url))
// Inside the project, so that the bundle can resolve its packages.
const folder = join(root, `.dist-${process.pid}`)
const [script] = process.argv.splice(2, 1)

await build({
  root,
  configFile: false,
  logLevel: 'warn',
  build: {
    ssr: script,
    outDir: folder,
    target: 'esnext',
    minify: false,
    sourcemap: 'inline',
    rolldownOptions: {
      output: {
        entryFileNames: 'script.mjs',
        // Imports are hoisted, so everything is loaded before the bundle deletes itself.
        banner: `import { rmSync as removeBundle } from 'node:fs'; removeBundle(import.meta.dirname, { recursive: true });`,
        codeSplitting: false,
      },
    },
  },
})
process.setSourceMapsEnabled(true)
await import(pathToFileURL(join(folder, 'script.mjs')).href)
