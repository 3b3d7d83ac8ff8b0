/** When the Python client reuses a connection, and when it opens a new one. Skipped without Python 3.15, urllib3 and websockets. */
import { execFile, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type RequestListener, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo, Server } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { hasTool, removeFolder, root, temporaryFolder } from '../support/processes.ts'
import { canRunPythonClient, python } from '../support/python.ts'

const here = canRunPythonClient()
const hasOpenssl = hasTool('openssl', 'openssl', ['version'])

/** The program moves the wall clock by setting `now_s`. */
const preamble = `
import asyncio, time
now_s = time.time()
time.time = lambda: now_s
from martillo import House`

/** Returns the lines that the program printed. It must warn of nothing, such as a socket that was left open. */
async function run(program: string, variables: NodeJS.ProcessEnv = {}): Promise<string[]> {
  const env = { PYTHONPATH: join(root, 'clients/python/src'), ...variables }
  const args = ['-W', 'always::ResourceWarning', '-c', preamble + program]
  const { stderr, stdout } = await promisify(execFile)(python, args, { env })
  expect(stderr).toBe('')
  return stdout.trim().split('\n')
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

const serve = (respond: RequestListener) => listen(createServer({ keepAliveTimeout: 0 }, respond))
const respondWithPort: RequestListener = ({ socket }, response) => response.end(String(socket.remotePort))
const findFirstUses = (ports: string[]) => ports.map((port) => ports.indexOf(port))

test.runIf(here)('CLIENT14 Python opens a new connection after a second of silence', async () => {
  const ports = await run(`
house = House("http://127.0.0.1:${await serve(respondWithPort)}")
for pause_s in (0, 0.75, 0.75, 1.25, 0.75, -5):
    now_s += pause_s
    print(asyncio.run(house.get("/")))`)
  expect(findFirstUses(ports)).toEqual([0, 0, 0, 3, 3, 5])
})

test.runIf(here)('CLIENT14 Python renews even a busy connection after a minute', async () => {
  const ports = await run(`
house = House("http://127.0.0.1:${await serve(respondWithPort)}")
for _ in range(100):
    now_s += 0.75
    print(asyncio.run(house.get("/")))`)
  expect(new Set(ports).size).toBe(2)
})

test.runIf(here)('CLIENT14 Python gives an upload its longer timeout on a kept connection', async () => {
  // The body is larger than the sockets' buffers, so the client cannot send it until the server reads.
  const port = await serve((request, response) => {
    request.on('end', () => respondWithPort(request, response)).pause()
    setTimeout(() => request.resume(), request.method === 'POST' ? 2_500 : 0)
  })

  const ports = await run(`
house = House("http://127.0.0.1:${port}", timeout_s=2)
print(asyncio.run(house.get("/")))
print(asyncio.run(house.request("POST", "/photos", body=bytes(32_000_000))))`)
  expect(findFirstUses(ports)).toEqual([0, 0])
})

test.runIf(here)(
  'CLIENT50 each overdue bid gets a copy on a connection that Python has not kept',
  async () => {
    const reads: ServerResponse[] = []
    const port = await serve(({ method, socket }, response) => {
      if (method === 'POST') {
        const isKept = reads.some((read) => read.req.socket === socket)
        if (!isKept) response.end('"accepted"')
      } else if (reads.push(response) === 3) for (const read of reads) read.end('{}')
    })

    const lines = await run(`
async def main():
    house = House("http://127.0.0.1:${port}")
    await asyncio.gather(*[house.get("/") for _ in range(3)])
    bids = asyncio.gather(*[house.post("/bids", {}) for _ in range(2)])
    print(*await asyncio.wait_for(bids, 20))
asyncio.run(main())`)
    expect(lines).toEqual(['accepted accepted'])
  },
)

test.runIf(here).for(['original', 'copy'])(
  'CLIENT82 Python leaves its kept connections only if a copy wins (the %s wins)',
  async (winner) => {
    const attempts: ServerResponse[] = []
    const port = await serve((request, response) => {
      if (request.method === 'GET') respondWithPort(request, response)
      else if (attempts.push(response) === 2) attempts[winner === 'original' ? 0 : 1]?.end('{}')
    })

    const ports = await run(`
house = House("http://127.0.0.1:${port}")
print(asyncio.run(house.get("/")))
asyncio.run(house.post("/bids", {}))
print(asyncio.run(house.get("/")))`)
    expect(findFirstUses(ports)).toEqual(winner === 'original' ? [0, 0] : [0, 1])
    expect(attempts[1]?.req.socket).not.toBe(attempts[0]?.req.socket)
  },
)

test.runIf(here)('CLIENT50 Python copies what is safe to repeat, unless its response has begun', async () => {
  const seen: string[] = []
  const held: ServerResponse[] = []
  const port = await serve(({ method, url }, response) => {
    const isCopy = seen.includes(`${method} ${url}`)
    seen.push(`${method} ${url}`)
    if (isCopy) response.end('"copy"')
    else if (url === '/download' || url === '/mail/test') held.push(response)
    else if (url === '/release') for (const one of [...held, response]) one.end('"first"')
    if (url === '/download') response.flushHeaders()
  })

  const lines = await run(`
async def main():
    house = House("http://127.0.0.1:${port}")
    held = asyncio.gather(house.get("/download"), house.post("/mail/test", {}))
    print(await house.get("/read"), await house.post("/sales", {}))
    await house.get("/release")
    print(*await held)
asyncio.run(main())`)
  expect(lines).toEqual(['copy copy', 'first first'])
  expect(seen).toHaveLength(7)
})

test.runIf(here && hasOpenssl)('CLIENT14 Python reads a renewed certificate file again', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  function serveWithCertificate(name: string): Promise<number> {
    const key = join(folder, `${name}.key`)
    const cert = join(folder, name)
    const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', key]
    const names = ['-subj', `/CN=${name}`, '-addext', 'subjectAltName=IP:127.0.0.1']
    execFileSync('openssl', ['req', '-x509', ...newKey, ...names, '-out', cert], { stdio: 'pipe' })
    const options = { key: readFileSync(key), cert: readFileSync(cert) }
    return listen(createTlsServer(options, (_, response) => response.end(`"${name}"`)))
  }

  const program = `
import shutil
print(asyncio.run(House("https://127.0.0.1:${await serveWithCertificate('first')}").get("/")))
shutil.copyfile("${join(folder, 'second')}", "${join(folder, 'first')}")
print(asyncio.run(House("https://127.0.0.1:${await serveWithCertificate('second')}").get("/")))`
  expect(await run(program, { SSL_CERT_FILE: join(folder, 'first') })).toEqual(['first', 'second'])
})
