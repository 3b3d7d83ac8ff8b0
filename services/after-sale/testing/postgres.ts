/**
 * Starts a PostgreSQL server in a temporary folder for the tests of one file.
 *
 * If no server can run on this machine, the tests that need one are skipped with a message.
 */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { embeddedFault, startEmbedded } from '../kit/embedded.ts'

const folders: string[] = []
const stops: (() => Promise<void>)[] = []
// Registered on import, because hooks that are registered inside a test or another hook never run.
afterAll(async () => {
  for (const stop of stops) await stop()
  for (const folder of folders) rmSync(folder, { recursive: true, force: true })
})

/** Creates a folder that the server's user can access, even if the tests run as root. */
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
