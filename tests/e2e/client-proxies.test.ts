/** How Node's and Python's clients use the proxy that their environment names, and what a socket does with a redirect. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { root } from '../support/processes.ts'
import { canRunPythonClient, python } from '../support/python.ts'

const hasPython = canRunPythonClient()

/** Returns the server's host and port. */
async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** A server that records the login of each request, and refuses every socket and tunnel. */
async function openRecorder(refusal = '403 Forbidden') {
  const seen = new Set<string>()
  function record(kind: string, { headers }: IncomingMessage): void {
    const login = headers['proxy-authorization']?.replace('Basic ', '') ?? ''
    seen.add(`${kind} ${Buffer.from(login, 'base64')}`.trim())
  }
  function refuse(asked: IncomingMessage, socket: Duplex): void {
    record('socket', asked)
    socket.on('error', () => undefined).end(`HTTP/1.1 ${refusal}\r\nContent-Length: 0\r\n\r\n`)
  }

  const server = createServer((asked, response) => {
    record('request', asked)
    response.end('{}')
  })
  return { seen, host: await listen(server.on('connect', refuse).on('upgrade', refuse)) }
}

/** Reads once, and waits for the session's first failure. Returns all that the program printed and logged. */
async function runPython(host: string, variables: NodeJS.ProcessEnv): Promise<string> {
  const program = `
import asyncio, contextlib, traceback
from martillo import ClientError, House, Session

async def main():
    with contextlib.suppress(ClientError):
        await House("http://${host}").get("/")
    errors = asyncio.Queue()
    async with Session("http://${host}", token="secret", on_state=lambda state: errors.put_nowait(state.error)):
        traceback.print_exception(await errors.get())

asyncio.run(main())`
  const env = { PYTHONPATH: join(root, 'clients/python/src'), ...variables }
  const { stderr, stdout } = await promisify(execFile)(python, ['-B', '-c', program], { env })
  return stdout + stderr
}

test.runIf(hasPython).each([
  ['ann:walnut@HOST', 'ann:walnut'],
  ['http://ann:walnut%40€@HOST/', 'ann:walnut@€'],
  ['http://ann:walnut/#?@HOST/path', 'ann:walnut/#?'],
])("CLIENT83 Python's session and its requests both use the proxy %s", async (setting, login) => {
  const server = await openRecorder()
  const proxy = await openRecorder()
  const output = await runPython(server.host, { HTTP_PROXY: setting.replace('HOST', proxy.host) })

  expect([...proxy.seen]).toEqual([`request ${login}`, `socket ${login}`])
  expect([...server.seen]).toEqual([])
  expect(output).not.toContain('walnut')
})

test.runIf(hasPython)('CLIENT83 both go directly when no proxy is named for the server', async () => {
  const proxy = await openRecorder()
  for (const variables of [{ HTTPS_PROXY: proxy.host }, { HTTP_PROXY: proxy.host, NO_PROXY: '127.0.0.1' }]) {
    const server = await openRecorder()
    await runPython(server.host, variables)
    expect([...server.seen]).toEqual(['request', 'socket'])
  }
  expect([...proxy.seen]).toEqual([])
})

test.runIf(hasPython)(
  'CLIENT83 a proxy setting that is not valid is reported without its password',
  async () => {
    const { host } = await openRecorder()
    const output = await runPython(host, { HTTP_PROXY: `ftp://ann:walnut@${host}` })
    expect(output).toContain('the proxy setting is not valid')
    expect(output).not.toContain('walnut')
  },
)

test.runIf(hasPython)("CLIENT83 Python's socket follows no redirect", async () => {
  const elsewhere = await openRecorder()
  const server = await openRecorder(`307 Temporary Redirect\r\nLocation: ws://${elsewhere.host}/ws`)
  expect(await runPython(server.host, {})).toContain('HTTP 307')
  expect([...elsewhere.seen]).toEqual([])
})

test("CLIENT82 Node's requests, their copies and its sockets all use the process's proxy", async () => {
  const server = await openRecorder()
  const seen: string[] = []
  const proxy = createServer(({ headers, url = '' }, response) => {
    seen.push(new URL(url).href)
    if (headers['idempotency-age'] !== undefined) response.end('{}')
  })
  proxy.on('upgrade', ({ url = '' }, socket) => {
    seen.push(url.replace('ws:', 'http:'))
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n')
  })

  const program = `
import { connect, connectHttp } from './clients/node/index.ts'
await connectHttp('http://${server.host}').placeBid({ auctionId: 'a', amount: 1 })
connect('http://${server.host}').session.on('state', () => process.exit())`
  const env = { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: `http://${await listen(proxy)}` }
  await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { cwd: root, env })

  expect(seen).toEqual(['/bids', '/bids', '/ws'].map((path) => `http://${server.host}${path}`))
  expect([...server.seen]).toEqual([])
})
