/**
 * Loads the simulator as one bundle. Vitest turns every use of an import into a call, which a run makes millions of.
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'vite'
import type * as Simulator from './play.ts'

export async function loadSimulator(): Promise<typeof Simulator> {
  const root = fileURLToPath(new URL('../../..', import.meta.url))
  // Inside the project, so that the bundle can resolve its packages. Vitest leaves `.mjs` files to Node.
  const outDir = join(root, `.dist-${process.pid}`)
  const output = { entryFileNames: 'simulator.mjs', codeSplitting: false }
  const ssr = 'tests/sim/testing/play.ts'
  try {
    await build({
      root,
      configFile: false,
      logLevel: 'warn',
      build: { ssr, outDir, target: 'esnext', minify: false, rolldownOptions: { output } },
    })
    return await import(pathToFileURL(join(outDir, output.entryFileNames)).href)
  } finally {
    rmSync(outDir, { recursive: true, force: true })
  }
}
