/** Makes a copy of the build that never passes the read barrier, as a control for tests and benchmarks. The product has no such switch. */
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { builtMain, root } from './processes.ts'

/** Callers treat a cluster without this method as always current. */
const definition = /\basync confirmReads\(/

/** Returns the `main.js` of the copy, which is made in `folder`. */
export function buildWithoutBarrier(folder: string): string {
  const dist = join(folder, 'dist')
  cpSync(dirname(builtMain()), dist, { recursive: true, filter: (path) => !path.endsWith('.map') })
  for (const name of ['node_modules', 'package.json']) symlinkSync(join(root, name), join(folder, name))
  const [file, ...others] = readdirSync(dist)
    .map((name) => join(dist, name))
    .filter((path) => path.endsWith('.js') && definition.test(readFileSync(path, 'utf8')))
  if (file === undefined || others.length > 0) throw new Error('the build must define confirmReads once')
  writeFileSync(file, readFileSync(file, 'utf8').replace(definition, 'async removedBarrier('))
  return join(dist, 'main.js')
}
