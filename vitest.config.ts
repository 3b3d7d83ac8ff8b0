/**
 * The test projects: `unit`, `node-carrier` and `e2e`.
 *
 * Unit tests are beside the code; those that open a real port run again on the other carrier. End-to-end tests run
 * real processes from the built dist/.
 *
 * Invariant: files share nothing but the machine: ports, folders and processes are each file's own, so that they run side by
 * side.
 */
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** After which a test hangs: no measure of anything, and long enough for a machine that does other work too. */
const patienceMs = 240_000

/** The simulator's files are short and run for minutes: begun last, they would keep one processor busy alone. */
class SimulatorFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const isLong = ({ moduleId }: TestSpecification): boolean => moduleId.includes('/sim/')
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))]
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: SimulatorFirst },
    // The default leaves one processor idle: half of what a small machine has.
    maxWorkers: '100%',
    projects: [
      {
        test: {
          name: 'unit',
          include: [
            '{protocol,lib,state-cluster,server,monitor,services,clients,cmd,bench,scripts,tests/sim}/**/*.test.ts',
          ],
          testTimeout: patienceMs,
          hookTimeout: patienceMs,
        },
      },
      {
        test: {
          name: 'node-carrier',
          include: ['server/**/*.test.ts'],
          // Carriers have one contract, and run it each in the project `unit`.
          exclude: ['server/transport/**'],
          env: { MARTILLO_TEST_CARRIER: 'node' },
          testTimeout: patienceMs,
          hookTimeout: patienceMs,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['tests/**/*.test.ts'],
          exclude: ['tests/sim/**'],
          testTimeout: 300_000,
          hookTimeout: 120_000,
        },
      },
    ],
  },
})
