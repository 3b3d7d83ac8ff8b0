/**
 * An independent client, written with Python's websockets, bids over the JSON subprotocol
 * (tests/e2e/python_client.py), and our own Python client runs a sale. Skipped without Python 3.15, urllib3 and websockets.
 */
import { execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { type House, hasTool, removeFolder, root, startHouse, temporaryFolder } from '../support/processes.ts'
import { canRunPythonClient, hasPythonWith, python } from '../support/python.ts'

const here = canRunPythonClient()
const hasMypy = hasPythonWith('mypy')
const hasOpenssl = hasTool('openssl', 'openssl', ['version'])
const dataDir = temporaryFolder()
let house: House | undefined

beforeAll(async () => {
  house = await startHouse({ dataDir })
})
afterAll(async () => {
  await house?.stop()
  removeFolder(dataDir)
})

test.runIf(here)(
  'a plain websockets client subscribes, bids, is outbid and resumes without a gap',
  async () => {
    const child = spawn(python, [
      join(root, 'tests/e2e/python_client.py'),
      house?.url ?? '',
      join(dataDir, 'operator.token'),
    ])
    let output = ''
    let errors = ''
    child.stdout.on('data', (chunk) => {
      output += chunk
    })
    child.stderr.on('data', (chunk) => {
      errors += chunk
    })
    const code = await new Promise((resolve) => child.on('close', resolve))
    expect(errors).toBe('')
    expect(code).toBe(0)
    expect(JSON.parse(output)).toMatchObject({ ok: true, bids: 3 })
  },
)

test.runIf(here)('CLIENT14 Python resends a read once if its connection was closed', async () => {
  const paths: unknown[] = []
  const server = createServer(({ socket, url }, response) => {
    const isRepeated = paths.includes(url)
    paths.push(url)
    if (url === '/once' && isRepeated) response.end('{"ok":true}')
    else socket.destroy()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())

  const program = `
import asyncio
from martillo.http import ClientError, House
house = House("http://127.0.0.1:${(server.address() as AddressInfo).port}")
for path in ("/once", "/always"):
    try:
        print(asyncio.run(house.get(path)))
    except ClientError as error:
        print(error.code)`
  const env = { PYTHONPATH: join(root, 'clients/python/src') }
  const { stdout } = await promisify(execFile)(python, ['-c', program], { env })
  expect(stdout).toBe("{'ok': True}\nunreachable\n")
  expect(paths).toEqual(['/once', '/once', '/always', '/always'])
})

test.runIf(here)('CLIENT14 Python keeps its connection, and honours the proxy variables', async () => {
  const requests: string[] = []
  const ports = new Set<unknown>()
  const server = createServer(({ headers, socket, url }, response) => {
    requests.push(`${url} ${headers['proxy-authorization'] ?? 'direct'}`)
    ports.add(socket.remotePort)
    response.end('{}')
  })
  server.keepAliveTimeout = 0
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())

  // The server is its own proxy, and a request for a proxy has the whole URL.
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const program = `
import asyncio, time
time.time = lambda: 0
from martillo import House
asyncio.run(House("http://${host}").get("/read"))
asyncio.run(House("http://${host}").post("/write", {}))`
  const env = { PYTHONPATH: join(root, 'clients/python/src'), HTTP_PROXY: `http://ada:p%40ss@${host}` }
  await promisify(execFile)(python, ['-c', program], { env })
  await promisify(execFile)(python, ['-c', program], { env: { ...env, NO_PROXY: '127.0.0.1' } })

  const login = `Basic ${btoa('ada:p@ss')}`
  expect(requests).toEqual([
    `http://${host}/read ${login}`,
    `http://${host}/write ${login}`,
    '/read direct',
    '/write direct',
  ])
  expect(ports.size).toBe(2)
})

test.runIf(here)('CLIENT14 Python resends a read once if its TLS connection was closed', async () => {
  let connections = 0
  const server = createTcpServer((socket) => {
    connections += 1
    socket.once('data', () => socket.end())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())

  const program = `
import asyncio
from martillo import ClientError, House
try:
    asyncio.run(House("https://127.0.0.1:${(server.address() as AddressInfo).port}").get("/"))
except ClientError as error:
    print(error.code)`
  const env = { PYTHONPATH: join(root, 'clients/python/src') }
  const { stdout } = await promisify(execFile)(python, ['-c', program], { env })
  expect(stdout).toBe('unreachable\n')
  expect(connections).toBe(2)
})

test.runIf(here).each([
  ['http', 'se%C3%B1or€', 'señor€'],
  ['https', 'secret', 'secret'],
])('CLIENT14 Python asks for a tunnel as urllib does, with %s and %s', async (scheme, written, password) => {
  const logins = new Set<unknown>()
  const proxy = createServer().on('connect', ({ headers }, socket) => {
    logins.add(headers['proxy-authorization'])
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n')
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void proxy.close())

  const host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`
  const program = `
import asyncio, contextlib
from martillo import ClientError, House
with contextlib.suppress(ClientError):
    asyncio.run(House("https://${host}").get("/"))`
  const env = {
    PYTHONPATH: join(root, 'clients/python/src'),
    HTTPS_PROXY: `${scheme}://ada:${written}@${host}`,
  }
  await promisify(execFile)(python, ['-c', program], { env })
  expect([...logins]).toEqual([`Basic ${Buffer.from(`ada:${password}`).toString('base64')}`])
})

test.runIf(here)('CLIENT14 Python follows the redirect of a read, but sends a write only once', async () => {
  const writes: unknown[] = []
  const server = createServer(({ method, url }, response) => {
    if (method === 'POST') writes.push(url)
    if (url === '/old') response.writeHead(307, { location: '/new' })
    response.end(JSON.stringify({ url }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())

  const program = `
import asyncio
from martillo import ClientError, House
house = House("http://127.0.0.1:${(server.address() as AddressInfo).port}")
print(asyncio.run(house.get("/old")))
try:
    asyncio.run(house.post("/old", {}))
except ClientError as error:
    print(error.code)`
  const env = { PYTHONPATH: join(root, 'clients/python/src') }
  const { stdout } = await promisify(execFile)(python, ['-c', program], { env })
  expect(stdout).toBe("{'url': '/new'}\nunexpected_answer\n")
  expect(writes).toEqual(['/old'])
})

test.runIf(here && hasOpenssl)(
  'CLIENT14 Python asks once at each step of a redirect, and keeps its token on one host and within TLS',
  async () => {
    const key = join(dataDir, 'redirect-key.pem')
    const certificate = join(dataDir, 'redirect-certificate.pem')
    const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', key]
    const names = ['-subj', '/CN=127.0.0.1', '-addext', 'subjectAltName=IP:127.0.0.1']
    execFileSync('openssl', ['req', '-x509', ...newKey, ...names, '-out', certificate], { stdio: 'pipe' })

    const requests: string[] = []
    const locations = new Map<unknown, string>()
    const respond: RequestListener = ({ headers, url }, response) => {
      requests.push(`${url} ${headers.authorization ?? 'guest'}`)
      if (locations.has(url)) response.writeHead(307, { location: locations.get(url) })
      response.end('{}')
    }
    async function listen(server: Server): Promise<number> {
      await once(server.listen(0, '127.0.0.1'), 'listening')
      onTestFinished(() => void server.close())
      return (server.address() as AddressInfo).port
    }
    const port = await listen(createServer(respond))
    const tlsPort = await listen(
      createTlsServer({ key: readFileSync(key), cert: readFileSync(certificate) }, respond),
    )
    locations.set('/upgrade', `https://127.0.0.1:${tlsPort}/downgrade`)
    locations.set('/downgrade', `http://127.0.0.1:${port}/plain`)
    locations.set('/leave', `http://localhost:${port}/elsewhere`)

    const program = `
import asyncio
from martillo import House
for path in ("/upgrade", "/leave"):
    asyncio.run(House("http://127.0.0.1:${port}", "secret").get(path))`
    const env = { PYTHONPATH: join(root, 'clients/python/src'), SSL_CERT_FILE: certificate }
    await promisify(execFile)(python, ['-c', program], { env })
    expect(requests).toEqual([
      '/upgrade Bearer secret',
      '/downgrade Bearer secret',
      '/plain guest',
      '/leave Bearer secret',
      '/elsewhere guest',
    ])
  },
)

test.runIf(here && hasOpenssl)(
  'CLIENT14 Python trusts a private authority only if told to, and only for its names',
  async () => {
    const key = join(dataDir, 'key.pem')
    const cert = join(dataDir, 'cert.pem')
    const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', key]
    const names = ['-subj', '/CN=test', '-addext', 'subjectAltName=IP:127.0.0.1']
    execFileSync('openssl', ['req', '-x509', ...newKey, ...names, '-out', cert], { stdio: 'pipe' })
    const server = createTlsServer({ key: readFileSync(key), cert: readFileSync(cert) }, (_, response) =>
      response.end('{}'),
    )
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())

    const program = `
import asyncio
from martillo import ClientError, House
for host in ("127.0.0.1", "localhost"):
    try:
        print(asyncio.run(House(f"https://{host}:${(server.address() as AddressInfo).port}").get("/")))
    except ClientError as error:
        print(error.code)`
    const run = async (more: NodeJS.ProcessEnv) => {
      const env = { PYTHONPATH: join(root, 'clients/python/src'), ...more }
      return (await promisify(execFile)(python, ['-c', program], { env })).stdout
    }
    expect(await run({ SSL_CERT_FILE: cert })).toBe('{}\nunreachable\n')
    expect(await run({})).toBe('unreachable\nunreachable\n')
  },
)

test.runIf(here)('whole_sale.py gets from catalogue to statement with generated calls', async () => {
  const file = join(dataDir, 'statement.pdf')
  const env = {
    PYTHONPATH: join(root, 'clients/python/src'),
    MARTILLO_TOKEN: readFileSync(join(dataDir, 'operator.token'), 'utf8').trim(),
  }
  const args = [join(root, 'examples/whole_sale.py'), house?.url ?? '', file]
  const { stdout } = await promisify(execFile)(python, args, { env })
  expect(stdout).toBe('sold 20000, commission 3000, due 17000\n')
  const { text } = await extractText(new Uint8Array(readFileSync(file)), { mergePages: true })
  expect(text).toContain('Station clock')
  expect(text).toContain('170.00')
})

test.runIf(here)(
  'CLIENT65 coroutines run in order, may bid and close, and have their exceptions logged',
  async () => {
    const token = readFileSync(join(dataDir, 'operator.token'), 'utf8').trim()
    const args = [join(root, 'tests/e2e/python_callbacks.py'), house?.url ?? '', token]
    const env = { PYTHONPATH: join(root, 'clients/python/src') }
    const { stderr, stdout } = await promisify(execFile)(python, args, { env })
    expect(stdout).toBe('open\noutbid\nwinning\nclosed\n')
    expect(stderr).toMatch(/the shop is down.*a callback failed.*ValueError: a slip\n$/s)
  },
)

test.runIf(here)(
  'a wrong URL or amount is refused with its reason, and a token may end in a line break',
  async () => {
    const program = `
import asyncio, decimal, sys
from martillo import ClientError, House, Session

async def main(url, token):
    try:
        Session(url.removeprefix("http://"))
    except ValueError as error:
        print(error)
    lot = await House(url, token).post("/auctions", {"title": "A lamp", "openingBid": 100, "durationMs": 600000})
    bidder = await House(url).post("/buyers", {"name": "Ada"})
    async with Session(url, token=bidder["token"] + chr(10)) as session:
        for amount in (decimal.Decimal(100), float("nan"), 100):
            try:
                print((await session.place_bid(lot["id"], amount))["type"])
            except ClientError as error:
                print(error.code)

asyncio.run(main(*sys.argv[1:]))`
    const args = ['-c', program, house?.url ?? '', `${house?.operatorToken()}\n`]
    const env = { PYTHONPATH: join(root, 'clients/python/src') }
    const { stdout } = await promisify(execFile)(python, args, { env })
    expect(stdout).toMatch(/must begin with http.*\nfield_invalid\nfield_invalid\nbid_accepted\n$/)
  },
)

test.runIf(here)("a session says why it cannot connect, and accepts the socket's own address", async () => {
  const program = `
import asyncio, sys
from martillo import Session

async def main(url):
    states = asyncio.Queue()
    async with Session(url + "/wrong", on_state=states.put_nowait):
        print((await states.get()).error)
    async with Session(url.replace("http", "ws") + "/ws") as session:
        await session.opened()
        print(session.state.error, (await session.place_bid("a", 100))["message"])

asyncio.run(main(sys.argv[1]))`
  const env = { PYTHONPATH: join(root, 'clients/python/src') }
  const { stderr, stdout } = await promisify(execFile)(python, ['-c', program, house?.url ?? ''], { env })
  expect(stdout).toMatch(
    /^cannot connect to ws:.*\/wrong\/ws \(.+\); still trying\nNone A token with the role/,
  )
  expect(stderr).toContain('cannot connect to')
})

test.runIf(hasMypy)("the examples of the client's README pass a strict type check", async () => {
  const readme = readFileSync(join(root, 'clients/python/README.md'), 'utf8')
  const files = [...readme.matchAll(/```python\n([^`]*)```/g)].map(([, code = ''], at) => {
    writeFileSync(join(dataDir, `example_${at}.py`), code)
    return `example_${at}.py`
  })
  const args = ['-m', 'mypy', '--strict', '--follow-imports=silent', '--cache-dir=/dev/null', ...files]
  const options = { cwd: dataDir, env: { MYPYPATH: join(root, 'clients/python/src') } }
  const { stdout } = await promisify(execFile)(python, args, options).catch((failure) => failure)
  expect(stdout).toBe('Success: no issues found in 3 source files\n')
})
