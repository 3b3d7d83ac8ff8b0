/** Each of our clients, by socket and by HTTP, behind one interface. */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { nodeTransport, Target } from '../../clients/cli/index.ts'
import type { AuctionId, Connected, HouseHttp, Session } from '../../clients/core/index.ts'
import { openHouse } from '../../clients/fix/house.ts'
import { connect, connectHttp } from '../../clients/node/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { hasChromium, openChromium } from './browser.ts'
import { root } from './processes.ts'
import { canRunPythonClient, python } from './python.ts'

export interface DrivenClient {
  /** Returns when the client has open connections. By HTTP it has several, if it can avoid them later. */
  warmUp(): Promise<unknown>
  bid(auctionId: AuctionId, amount: number): Promise<unknown>
  /** Absent if the client cannot trade. */
  cancelAll?(marketId: string, upTo: number): Promise<unknown>
  close(): unknown
}

export interface ClientRow {
  readonly name: string
  readonly isHere: boolean
  readonly isBrowser?: true
  /** This process must trust the certificate of `url`. `caFile` has its authority. */
  open(url: string, token: string, caFile: string): DrivenClient | Promise<DrivenClient>
}

const driveSession = (session: Session): DrivenClient => ({
  warmUp: () => session.opened(),
  bid: (auctionId, amount) => session.placeBid({ auctionId, amount }),
  cancelAll: (marketId, upTo) => session.trade({ type: 'cancel_orders', marketId, session: 0, upTo }),
  close: () => session.close(),
})

const driveHttp = (http: HouseHttp): DrivenClient => ({
  warmUp: () => Promise.all([http.auctions(), http.auctions(), http.auctions()]),
  bid: (auctionId, amount) => http.placeBid({ auctionId, amount }),
  cancelAll: (marketId, upTo) => http.order('/orders/cancel-all', { marketId, upTo }),
  close: () => undefined,
})

function openTarget(url: string): Target {
  const output = { write: () => undefined }
  const env = { XDG_CONFIG_HOME: process.env['XDG_CONFIG_HOME'] }
  return new Target({ url }, { stdout: output, stderr: output, env, signal: new AbortController().signal })
}

/** Awaits the expression of each line. The wall clock stands still, so that the client keeps its connections. */
const pythonDriver = `
import _ssl, asyncio, ssl, sys, time
time.time = lambda: 0
# The tests' authority writes none of the extensions that strict verification demands.
ssl.VERIFY_X509_STRICT = _ssl.VERIFY_X509_STRICT = 0
from martillo import Api, Session

async def main():
    api, session = Api(sys.argv[1], sys.argv[2]), Session(sys.argv[1], token=sys.argv[2])
    while line := await asyncio.to_thread(sys.stdin.readline):
        await eval(line, {"api": api, "asyncio": asyncio, "session": session})
        print("done", flush=True)

asyncio.run(main())
`

function startPython(url: string, token: string, caFile: string) {
  const env = { PYTHONPATH: join(root, 'clients/python/src'), SSL_CERT_FILE: caFile }
  const args = ['-B', '-c', pythonDriver, url, token]
  const child = spawn(python, args, { env, stdio: ['pipe', 'pipe', 'inherit'] })
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()

  async function run(expression: string): Promise<void> {
    child.stdin.write(`${expression}\n`)
    if ((await lines.next()).done) throw new Error(`Python failed at ${expression}`)
  }
  return { run, close: () => child.kill() }
}

async function openPythonSession(url: string, token: string, caFile: string): Promise<DrivenClient> {
  const { close, run } = startPython(url, token, caFile)
  await run('session.__aenter__()')
  return {
    warmUp: () => run('session.opened()'),
    bid: (auctionId, amount) => run(`session.place_bid("${auctionId}", ${amount})`),
    close,
  }
}

function openPythonHttp(url: string, token: string, caFile: string): DrivenClient {
  const { close, run } = startPython(url, token, caFile)
  return {
    warmUp: () => run('asyncio.gather(api.list_auctions(), api.list_auctions(), api.list_auctions())'),
    bid: (auctionId, amount) => run(`api.place_bid(${JSON.stringify({ auctionId, amount })})`),
    cancelAll: (marketId, upTo) => run(`api.cancel_orders(${JSON.stringify({ marketId, upTo })})`),
    close,
  }
}

/** Runs the client that the server offers to pages. */
async function openChromiumSession(url: string, token: string): Promise<DrivenClient> {
  const browser = await openChromium()
  const page = await browser.newPage({ ignoreHTTPSErrors: true, bypassCSP: true })
  await page.goto(`${url}/livez`)
  const client = await page.evaluateHandle<Connected>(
    `import('/martillo-client.js').then(({ connect }) => connect(origin, { token: '${token}' }))`,
  )

  return {
    warmUp: () => client.evaluate(({ session }) => session.opened()),
    bid: (auctionId, amount) =>
      client.evaluate(({ session }, bid) => session.placeBid(bid), { auctionId, amount }),
    cancelAll: (marketId, upTo) =>
      client.evaluate(({ session }, all) => session.trade({ type: 'cancel_orders', session: 0, ...all }), {
        marketId,
        upTo,
      }),
    close: () => browser.close(),
  }
}

const hasPython = canRunPythonClient()

/** A browser by HTTP is missing, because a page cannot choose the connection of a request. */
export const clientTable: readonly ClientRow[] = [
  {
    name: 'Node by socket',
    isHere: true,
    open: (url, token) => driveSession(connect(url, { token }).session),
  },
  { name: 'Node by HTTP', isHere: true, open: (url, token) => driveHttp(connectHttp(url, token)) },
  {
    name: 'the command line by socket',
    isHere: true,
    open: (url, token) => driveSession(openTarget(url).session(token)),
  },
  {
    name: 'the command line by HTTP',
    isHere: true,
    open: (url, token) => driveHttp(openTarget(url).http(token)),
  },
  {
    name: 'the FIX gateway by socket',
    isHere: true,
    open: (url, token) => driveSession(openHouse([url], token, systemClock, nodeTransport).session),
  },
  { name: 'Python by socket', isHere: hasPython, open: openPythonSession },
  { name: 'Python by HTTP', isHere: hasPython, open: openPythonHttp },
  { name: 'Chromium by socket', isHere: hasChromium(), isBrowser: true, open: openChromiumSession },
]
