/** The Python of all tests and benchmarks: the `python3` on the PATH, where .ci/setup.sh puts a virtual environment. */
import { spawnSync } from 'node:child_process'
import { hasTool } from './processes.ts'

/** Asks the interpreter itself, because the PATH may lead to a version manager's script that needs the environment. */
function findPython(): string {
  const { status, stdout } = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], {
    encoding: 'utf8',
  })
  return status === 0 ? stdout.trim() : 'python3'
}

/** An absolute path if Python is installed, so that it also starts with an empty environment. */
export const python = findPython()

/** Returns whether Python is recent enough and has the packages. Throws instead of false under TEST_REQUIRE_TOOLS=1. */
export function hasPythonWith(...packages: readonly string[]): boolean {
  const program = `import sys, ${packages.join(', ')}; sys.exit(sys.version_info < (3, 15))`
  return hasTool(`Python 3.15 with ${packages.join(' and ')}`, python, ['-c', program], {})
}

export const canRunPythonClient = (): boolean => hasPythonWith('urllib3', 'websockets')
