/** A server under the limits of a small machine starts, or names the limit. */
import { spawn } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import {
  builtMain,
  collect,
  listening,
  martillo,
  removeFolder,
  temporaryFolder,
} from '../support/processes.ts'
import { RawClient } from '../support/raw-client.ts'

test.runIf(process.platform === 'linux')(
  'RATE18 a server starts in 128 GiB of address space, and the log and doctor give its limit on open files',
  async () => {
    const data = temporaryFolder()
    const script = `ulimit -v ${128 * 2 ** 20}; ulimit -n 300; exec "$@"`
    const command = [process.execPath, builtMain(), 'start', '--json', '--port', '0', '--data', data]
    const child = spawn('sh', ['-c', script, 'sh', ...command], { stdio: ['ignore', 'pipe', 'pipe'] })
    const output = collect(child)
    onTestFinished(async () => {
      child.kill('SIGKILL')
      await output.exit
      removeFolder(data)
    })
    const { url } = await listening(
      child,
      output.exit.then(({ stderr }) => stderr),
    )

    // The server keeps 256 descriptors for itself, so it may refuse the last of these.
    const sockets: (RawClient | undefined)[] = []
    for (let count = 0; count < 50; count++)
      sockets.push(await RawClient.openWebSocket(url).catch(() => undefined))
    await expect.poll(output.stderr).toMatch(/limit on open files is 300/)
    for (const socket of sockets) socket?.destroy()

    const { stdout } = await martillo(['doctor', '--url', url, '--data', data])
    expect(stdout).toMatch(/^warn {2}open files +the server's limit is 300, with \d+ in use/m)
    // Without a response, as from a server that has no descriptor left, the data folder leads to the process.
    const silent = await martillo(['doctor', '--url', `${url}/nothing`, '--data', data])
    expect(silent.stdout).toMatch(/^warn {2}open files +the server's limit is 300, and/m)
  },
)
