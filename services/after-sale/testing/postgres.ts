/**
 * A PostgreSQL server for the tests of one file, in a temporary folder.
 *
 * Invariant: where no server can run, the tests that need one are left out, and a line says so.
 */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { embeddedFault, startEmbedded } from '../kit/embedded.ts'

const folders: string[] = []
const stops: (() => Promise<void>)[] = []
// For the file that imports this: hooks that are registered while a test or another hook runs are not called.
afterAll(async () => {
  for (const stop of stops) await stop()
  for (const folder of folders) rmSync(folder, { recursive: true, force: true })
})

/** A folder that the user of the server can reach, also where the tests run as root. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-after-sale-'))
  chmodSync(folder, 0o755)
  folders.push(folder)
  return folder
}

const fault = await embeddedFault(tmpdir())
if (fault !== undefined) console.warn(`LEFT OUT: tests that need PostgreSQL: ${fault}`)
export const hasPostgres = fault === undefined

/** Each call of `urlOf` makes a new database. */
export async function testPostgres(): Promise<{ urlOf(name: string): Promise<string> }> {
  const server = await startEmbedded(temporaryFolder(), systemClock)
  stops.push(() => server.stop())
  let made = 0
  return { urlOf: async (name) => await server.urlOf(`${name}_${++made}`) }
}
