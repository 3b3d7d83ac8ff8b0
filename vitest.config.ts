/**
 * The test projects: `unit`, `node-carrier` and `e2e`.
 *
 * Unit tests are next to the code. `node-carrier` repeats the tests of connections, streaming and uploads on
 * the Node.js HTTP transport. End-to-end tests run real processes from the built dist/.
 *
 * Test files run in parallel, so each must use its own ports, folders and processes.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { covers, longestFirst, unitFolders } from './scripts/runner/test-suites.mjs'

/** A timeout that only catches hung tests, so it allows for a very busy machine. */
const patienceMs = 240_000

// Reading extra certificates slows every start of Node.js, and only npm needs them. `userEnv` in tests/support/package.ts restores them.
if (process.env['NODE_EXTRA_CA_CERTS'] !== undefined) {
  process.env['TEST_EXTRA_CA_CERTS'] = process.env['NODE_EXTRA_CA_CERTS']
  delete process.env['NODE_EXTRA_CA_CERTS']
}

// The command line stores its bidders in the user's configuration folder, which tests must leave alone.
const configHome = mkdtempSync(join(tmpdir(), 'martillo-config-'))
process.env['XDG_CONFIG_HOME'] = configHome
process.on('exit', () => rmSync(configHome, { recursive: true, force: true }))

// The tests start the same build thousands of times, and compiling it is a quarter or more of each start.
process.env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, 'node_modules/.cache/compile')

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const at = longestFirst.findIndex((entry) => covers(entry, relative(this.ctx.config.root, moduleId)))
      return at < 0 ? longestFirst.length : at
    }
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    // The default leaves one CPU idle, which is half of a two-core machine.
    maxWorkers: '100%',
    // Keeps transformed modules in node_modules/, so that the next step or run does not transform them again.
    fsModuleCache: true,
    projects: [
      {
        test: {
          name: 'unit',
          include: unitFolders.map((folder) => `${folder}**/*.test.ts`),
          setupFiles: [
            'tests/support/measure-cpu.ts',
            'tests/support/avoid-midnight.ts',
            'tests/support/seed-properties.ts',
          ],
          testTimeout: patienceMs,
          hookTimeout: patienceMs,
          expect: { poll: { timeout: 60_000 } },
        },
      },
      {
        test: {
          name: 'node-carrier',
          // The tests in server/engine/transport/ cover both transports in the project `unit`.
          include: ['server/**/{abuse,fan-out,gateway,http,page-routes,pages,streams}.test.ts'],
          env: { MARTILLO_TEST_CARRIER: 'node' },
          setupFiles: [
            'tests/support/measure-cpu.ts',
            'tests/support/avoid-midnight.ts',
            'tests/support/seed-properties.ts',
          ],
          testTimeout: patienceMs,
          hookTimeout: patienceMs,
          expect: { poll: { timeout: 60_000 } },
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['tests/**/*.test.ts', '!tests/sim/**'],
          globalSetup: 'tests/support/run-folder.ts',
          setupFiles: [
            'tests/support/measure-cpu.ts',
            'tests/support/avoid-midnight.ts',
            'tests/support/screenshot-failures.ts',
          ],
          env: { TEST_MIDNIGHT_MARGIN_MS: '240000' },
          testTimeout: 300_000,
          hookTimeout: 120_000,
          expect: { poll: { timeout: 60_000 } },
        },
      },
    ],
  },
})
