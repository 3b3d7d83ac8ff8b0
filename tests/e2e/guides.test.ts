/**
 * Runs the shell blocks of every Markdown page as written, with default settings, in an empty directory.
 *
 * Each page gets its own network and process namespaces. It can therefore use port 8080, cannot reach any server that
 * it did not start, and leaves no process behind. CONTRIBUTING.md lists the hints that a page can give.
 */
import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { isLongRun } from '../support/long-run.ts'
import { builtMain, collect, hasTool, removeFolder, root, temporaryFolder } from '../support/processes.ts'
import { writeScript } from './guides/script.ts'

const namespaces = [
  ...(process.getuid?.() === 0 ? [] : ['--map-current-user', '--keep-caps']),
  ...['--net', '--ipc', '--pid', '--fork', '--kill-child', '--mount-proc'],
]
const searchPath = `${dirname(process.execPath)}:${process.env['PATH']}:/usr/sbin:/sbin`
const probe = [
  ...namespaces,
  'env',
  `PATH=${searchPath}`,
  'bash',
  '-c',
  'ip link set lo up && curl --version',
]
const canRun = hasTool('unshare with network namespaces, ip and curl', 'unshare', probe)
if (!canRun) console.warn('LEFT OUT: the commands of the guides need Linux namespaces (unshare), ip and curl')

function findPages(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (/^(\..*|node_modules|dist|data|testdata)$/.test(entry.name)) return []
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return findPages(path)
    return path.endsWith('.md') ? [path] : []
  })
}

const firstPages = ['README.md', 'docs/guides/quick-start.md', 'docs/operating/members.md']

const pages = (isLongRun ? findPages('') : firstPages)
  .map((page) => [page, writeScript(readFileSync(join(root, page), 'utf8'), page)] as const)
  .filter(([, script]) => script !== '')

/** These stand in for an installation: they run the built command, and `npm ci` has already happened. */
const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const needsHint = 'echo "the test cannot run: $0 $*" >&2; exit 1'
const commands = {
  martillo: 'exec node "$CHECKOUT/dist/main.js" "$@"',
  npx: `[ "$1" = martillo ] && exec "$@"\n${needsHint}`,
  npm: `[ "$*" = ci ] && exit
    [ "$1" = start ] && { shift; [ "$1" = -- ] && shift; exec ${scripts.start.replace('dist/', '"$CHECKOUT"/dist/')} "$@"; }
    ${needsHint}`,
}

async function runScript(script: string) {
  builtMain()
  // Only its owner can enter this directory, as with /root.
  const scratch = temporaryFolder()
  const bin = join(scratch, 'bin')
  const cwd = join(scratch, 'mi año de subastas')
  for (const folder of [bin, cwd]) mkdirSync(folder)
  for (const [name, text] of Object.entries(commands))
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
  const whole = `source "$CHECKOUT/tests/e2e/guides/prelude.sh"\n${script}\nstop_server`
  const env = { PATH: `${bin}:${searchPath}`, HOME: scratch, SCRATCH: scratch, CHECKOUT: root }
  const child = spawn('unshare', [...namespaces, 'bash', '-c', whole], {
    cwd,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const { exit, stderr } = collect(child)
  const output = join(scratch, 'output')
  const transcript = () =>
    `${existsSync(output) ? readFileSync(output, 'utf8').slice(-2_000) : ''}\n${stderr()}`
  onTestFinished(async () => {
    if (child.kill('SIGKILL')) console.error(`The script did not finish:\n${transcript()}`)
    await exit
    removeFolder(scratch)
  })
  const { code } = await exit
  // Errors that leave the exit code at 0: those of a server in the background, or inside `export NAME=$(…)`.
  const errors = stderr().match(/^martillo: (?!loading|starting \d+ processes).*/gm) ?? []
  return { code, errors, transcript: transcript() }
}

test('the README is among the pages that are run', () => {
  expect(pages.map(([page]) => page)).toContain('README.md')
})

test.runIf(canRun).each(pages)('the commands of %s work', async (_, script) => {
  const { transcript, ...result } = await runScript(script)
  expect(result, transcript).toEqual({ code: 0, errors: [] })
})

test.runIf(canRun).each([
  ['a command that fails', '```sh\nmartillo --no-such-option | cat\necho done\n```'],
  ['a server that does not start', '```sh\nnpm start -- --no-such-option\n```'],
  ['missing output', '```sh\necho one\n```\n<!-- test: expect two -->'],
])('%s fails its page', async (_, markdown) => {
  const { code, transcript } = await runScript(writeScript(markdown, 'page.md'))
  expect(code).not.toBe(0)
  expect(transcript).toContain('in page.md:1')
})
