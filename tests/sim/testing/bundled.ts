/**
 * Loads the simulator as one bundle. Vitest turns every use of an import into a call, which a run makes millions of.
 */
import { createHash } from 'node:crypto'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'vite'
import type * as Simulator from './play.ts'

/**
 * `codeSeed` is derived from the bundle. Every change to the simulated code explores new seeds, and the same
 * code passes or fails on every machine.
 */
export async function loadSimulator(): Promise<typeof Simulator & { readonly codeSeed: number }> {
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
    const file = join(outDir, output.entryFileNames)
    // Comments name the source files, whose paths can differ between checkouts.
    const code = readFileSync(file, 'utf8').replaceAll(/^\s*\/\/.*$/gm, '')
    const codeSeed = createHash('sha256').update(code).digest().readUInt32BE()
    return { ...(await import(pathToFileURL(file).href)), codeSeed }
  } finally {
    rmSync(outDir, { recursive: true, force: true })
  }
}
