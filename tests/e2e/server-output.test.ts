/** A server's output neither blocks nor ends it: on a terminal, a pipe and a full disk. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import {
  closeSync,
  constants,
  createReadStream,
  existsSync,
  openSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { openThreadSink } from '../../lib/runtime/output/sinks.ts'
import {
  builtMain,
  collect,
  freePort,
  hasTool,
  listening,
  removeFolder,
  temporaryFolder,
} from '../support/processes.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

const floodLines = 10_000

/** Stands for any library in a server: on SIGUSR2 it prints 10 MB through `console`, and on SIGALRM it throws. */
const noisyModule = join(folder, 'noisy.mjs')
writeFileSync(
  noisyModule,
  `import { writeFileSync } from 'node:fs'
  const marker = process.env.TEST_MARKER
  writeFileSync(marker + '.pid', String(process.pid))
  process.on('SIGUSR2', () => {
    for (let line = 0; line < ${floodLines}; line++) console.error('noise', line, 'x'.repeat(1000))
    console.log('the flood is over')
    writeFileSync(marker + '.flooded', '')
  })
  process.on('SIGALRM', () => {
    console.error('last words')
    throw new Error('an injected bug')
  })
  process.on('exit', (code) => writeFileSync(marker + '.exit', String(code)))`,
)

/** Starts a server through `launch`, which gets its command as a line for the shell. */
async function startServer(name: string, launch: (line: string, env: NodeJS.ProcessEnv) => ChildProcess) {
  const marker = join(folder, name)
  const port = await freePort()
  const node = `"${process.execPath}" --import "${pathToFileURL(noisyModule)}"`
  const line = `exec ${node} "${builtMain()}" start --json --port ${port} --data "${marker}"`
  // One thread in the pool, so that a write that blocked there would also stop the log.
  const child = launch(line, { ...process.env, TEST_MARKER: marker, UV_THREADPOOL_SIZE: '1' })
  const url = `http://127.0.0.1:${port}`
  const readMarker = (kind: string) =>
    existsSync(`${marker}.${kind}`) ? readFileSync(`${marker}.${kind}`, 'utf8') : undefined
  const signal = (signalName: NodeJS.Signals) => process.kill(Number(readMarker('pid')), signalName)
  onTestFinished(() => {
    if (readMarker('pid') && readMarker('exit') === undefined) signal('SIGKILL')
    child.kill('SIGKILL')
  })
  await expect.poll(async () => (await fetch(`${url}/readyz`)).status).toBe(200)

  return {
    child,
    signal,
    readExitCode: () => readMarker('exit'),
    async flood(): Promise<void> {
      signal('SIGUSR2')
      await expect.poll(() => readMarker('flooded')).toBe('')
    },
    /** Registering goes through the log, as a bid does. */
    async expectToCommit(): Promise<void> {
      const response = await fetch(`${url}/buyers`, { method: 'POST', body: JSON.stringify({ name: 'Ann' }) })
      expect(response.status).toBe(201)
    },
    async countLosses(stream: string): Promise<number> {
      const authorization = `Bearer ${readFileSync(join(marker, 'operator.token'), 'utf8').trim()}`
      const metrics = await (await fetch(`${url}/metrics`, { headers: { authorization } })).text()
      return Number(new RegExp(`log_write_failures_total{to="${stream}"} (\\d+)`).exec(metrics)?.[1])
    },
  }
}

const inShell = (line: string, env: NodeJS.ProcessEnv) => spawn('sh', ['-c', line], { env })
const inTerminal = (line: string, env: NodeJS.ProcessEnv) =>
  spawn('script', ['-qfec', line, '/dev/null'], { env: { ...env, SHELL: '/bin/sh' } })

describe.runIf(process.platform === 'linux')('LOG10 a server goes on', () => {
  test('while a pipe is not read, and later accounts for every line, up to its crash', async () => {
    const server = await startServer('pipe', inShell)
    await server.flood()
    await server.expectToCommit()
    expect(await server.countLosses('stderr')).toBeGreaterThan(0)

    const output = collect(server.child)
    await expect.poll(output.stderr).toContain(`noise ${floodLines - 1} `)
    const arrived = [...output.stderr().matchAll(/^noise (\d+) x{1000}$/gm)].map(([, line]) => Number(line))
    const lost = Number(/"lines":(\d+),"event":"output_lines_lost"/.exec(output.stderr())?.[1])
    expect(arrived).toEqual(arrived.toSorted((a, b) => a - b))
    expect(arrived.length + lost).toBe(floodLines)

    server.signal('SIGALRM')
    const { code, stderr } = await output.exit
    expect(code).toBe(1)
    expect(stderr.slice(-2_000)).toMatch(/last words\n.*"process_crashed".*\nError: an injected bug/)
  })

  test('with a full disk and a closed pipe, and after SIGHUP', async () => {
    const server = await startServer('full', (line, env) => inShell(`${line} > /dev/full`, env))
    server.child.stderr?.destroy()
    server.signal('SIGHUP')
    await server.flood()
    await server.expectToCommit()
    expect(await server.countLosses('stdout')).toBeGreaterThan(0)
    expect(await server.countLosses('stderr')).toBeGreaterThan(0)

    server.signal('SIGTERM')
    await expect.poll(server.readExitCode).toBe('0')
  })

  test.runIf(hasTool('script', 'script', ['--version']))(
    'while its terminal is paused, and drains when the terminal closes, however many SIGHUPs come',
    async () => {
      // The shell outlives the terminal, and so sees a crash that comes after the server's own code has ended.
      const statusFile = join(folder, 'terminal.status')
      const server = await startServer('terminal', (line, env) =>
        inTerminal(`trap '' HUP; (${line}); echo $? > "${statusFile}"`, env),
      )
      await listening(server.child, new Promise(() => undefined))
      server.child.stdin?.write('\x13')
      await server.flood()
      await server.expectToCommit()

      // The paused terminal keeps the server from exiting before the second signal.
      server.signal('SIGHUP')
      await expect
        .poll(() =>
          server.expectToCommit().then(
            () => 'serving',
            () => 'stopping',
          ),
        )
        .toBe('stopping')
      server.signal('SIGHUP')
      server.child.kill('SIGKILL')
      await expect.poll(() => existsSync(statusFile) && readFileSync(statusFile, 'utf8')).toBe('0\n')
    },
  )

  test('with the thread that writes on Windows, which takes no more while its reader waits', async () => {
    const path = join(folder, 'fifo')
    execFileSync('mkfifo', [path])
    const idleReader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK)
    const fd = openSync(path, 'w')
    const sink = openThreadSink(fd)
    const line = `${'x'.repeat(99_999)}\n`
    expect([sink.write(Buffer.from(line)), sink.write(Buffer.from('last\n'))]).toEqual([line.length, 0])

    const read = text(createReadStream(path))
    await expect.poll(() => sink.write(Buffer.from('last\n'))).toBe(5)
    await expect.poll(() => sink.isBusy).toBe(false)
    closeSync(fd)
    closeSync(idleReader)
    expect(await read).toBe(`${line}last\n`)
  })
})
