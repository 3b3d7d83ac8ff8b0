/** The output of the built `martillo` arrives whole, or its exit code says that it did not. */
import { spawn } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { builtMain, collect, removeFolder, temporaryFolder } from '../support/processes.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

/** Runs a script in which `martillo` is the built command. */
function bash(script: string) {
  const define = 'set -o pipefail; node=$0 main=$1; martillo() { "$node" "$main" "$@"; }'
  const args = ['-c', `${define}\n${script}`, process.execPath, builtMain()]
  return collect(spawn('bash', args, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] })).exit
}

/** Many times the capacity of a pipe. */
const longText = 'x'.repeat(2_000_000)
/** The shell's `read` takes one byte at a time, so it is much slower than the writer. */
const slowReader = '{ IFS= read -r -N 1 first; IFS= read -r -n 100000 part; printf %s "$first$part"; cat; }'

test('a slow reader gets all of standard output', async () => {
  writeFileSync(join(folder, 'long.env'), `MARTILLO_DATA_DIR=${longText}`)
  const { code, stdout } = await bash(`martillo check-config --config long.env | ${slowReader}`)
  expect({ code, isWhole: stdout.includes(`=${longText} `) }).toEqual({ code: 0, isWhole: true })
})

test('a slow reader gets all of standard error from a command that fails', async () => {
  writeFileSync(join(folder, 'wrong.env'), `MARTILLO_PORT=${longText}`)
  const { code, stdout } = await bash(`martillo check-config --config wrong.env 2>&1 | ${slowReader}`)
  expect({ code, isWhole: stdout.endsWith(`"${longText}"\n`) }).toEqual({ code: 2, isWhole: true })
  expect(stdout.slice(0, 100)).toContain('wrong.env:1: MARTILLO_PORT must be an integer')
})

test('a reader that stops early is no error', async () => {
  writeFileSync(join(folder, 'head.env'), `MARTILLO_DATA_DIR=${longText}`)
  expect(await bash('martillo check-config --config head.env | head -c 1')).toMatchObject({
    code: 0,
    stderr: '',
  })
})

test.runIf(existsSync('/dev/full')).each(['--version', 'start --help'])(
  'martillo %s exits 1 with one line when the disk is full',
  async (command) => {
    const { code, stderr } = await bash(`martillo ${command} > /dev/full`)
    expect(code).toBe(1)
    expect(stderr).toMatch(/^martillo: cannot write to standard output: ENOSPC.*\n$/)
  },
)

test('a file that takes only part of the last write is exit code 1', async () => {
  const { code, stderr } = await bash("trap '' XFSZ; ulimit -f 1; martillo commands > help.txt")
  expect(readFileSync(join(folder, 'help.txt'), 'utf8')).toContain('Usage')
  expect({ code, stderr }).toEqual({
    code: 1,
    stderr: expect.stringContaining('cannot write to standard output'),
  })
})
