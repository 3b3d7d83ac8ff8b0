/** Gives the benchmark one way to quote through each client of a build. None waits for the response to a quote. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import { WebSocket } from 'ws'
import type * as core from '../../clients/core/index.ts'
import { tag, type } from '../../clients/fix/tags.ts'
import { FixClient } from '../../clients/fix/testing/client.ts'
import type { SingleRequest } from '../../protocol/exchange/exchange.ts'
import { freePort, spawnMartillo, until } from '../../tests/support/processes.ts'
import { python } from '../../tests/support/python.ts'
import type { Build } from '../baseline.ts'

export interface Quoter {
  renew(bookId: string, requests: readonly SingleRequest[]): void
  /** Resolves with the server's confirmation. */
  cancelAll(upTo: number): Promise<unknown>
  close(): void
}

export interface QuoterOptions {
  readonly build: Build
  readonly url: string
  readonly token: string
  readonly marketId: string
  readonly folder: string
}

const loadClient = ({ sources }: Build): Promise<typeof core> =>
  import(pathToFileURL(join(sources, 'clients/core/index.ts')).href)

async function openSocketQuoter({ build, marketId, token, url }: QuoterOptions): Promise<Quoter> {
  const { session } = (await loadClient(build)).connect(url, { token, WebSocket })
  await session.opened()
  return {
    renew: (bookId, requests) =>
      void session
        .trade({ type: 'batch_orders', bookId, session: 0, requests: [...requests] })
        .catch(() => undefined),
    cancelAll: (upTo) => session.trade({ type: 'cancel_orders', marketId, session: 0, upTo }),
    close: () => session.close(),
  }
}

async function openHttpQuoter({ build, marketId, token, url }: QuoterOptions): Promise<Quoter> {
  const http = (await loadClient(build)).connectHttp(url, token)
  return {
    renew: (bookId, requests) => void http.batch({ bookId, requests }).catch(() => undefined),
    cancelAll: (upTo) => http.order('/orders/cancel-all', { marketId, upTo }),
    close: () => undefined,
  }
}

/** Posts each line of its input, and prints a line when it is ready and when a cancel-all is confirmed. */
const pythonQuoter = `
import asyncio, json, os, sys
from martillo import House

async def main():
    house, lines, tasks = House(sys.argv[1], os.environ["TOKEN"]), asyncio.StreamReader(), []
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)

    async def post(path, body):
        await house.post(path, body)
        if path == "/orders/cancel-all":
            print("cancelled", flush=True)

    print("ready", flush=True)
    async for line in lines:
        tasks.append(asyncio.create_task(post(*json.loads(line))))

asyncio.run(main())
`

async function openPythonQuoter({ build, marketId, token, url }: QuoterOptions): Promise<Quoter> {
  const env = { PYTHONPATH: join(build.sources, 'clients/python/src'), TOKEN: token }
  const child = spawn(python, ['-B', '-c', pythonQuoter, url], {
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const lines = createInterface({ input: child.stdout })
  const post = (path: string, body: object): void =>
    void child.stdin.write(`${JSON.stringify([path, body])}\n`)
  await once(lines, 'line', { signal: AbortSignal.timeout(60_000) })

  return {
    renew: (bookId, requests) => post('/orders/batch', { bookId, requests }),
    cancelAll(upTo) {
      post('/orders/cancel-all', { marketId, upTo })
      return once(lines, 'line')
    },
    close: () => child.kill(),
  }
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect(port, '127.0.0.1', () => resolve(Boolean(probe.destroy())))
    probe.on('error', () => resolve(false))
  })
}

/** The trader sits beside the gateway, and the slow line is between the gateway and the server. */
async function openFixQuoter({ build, folder, marketId, token, url }: QuoterOptions): Promise<Quoter> {
  const port = await freePort()
  const gateway = spawnMartillo(
    ['fix', '--house', url, '--port', String(port), '--data', folder],
    {},
    build.main,
  )
  await until('the gateway listens', () => isListening(port), 60_000)
  const trader = new FixClient({ port, market: marketId, token })
  trader.socket.setNoDelay()
  // Without heartbeats, a gateway that has fallen behind does not log the trader out.
  trader.send(type.logon, [tag.encryptMethod, 0], [tag.heartBtInt, 0], [tag.password, token])
  await trader.until(() => trader.all(type.logon)[0], 'the logon')

  return {
    renew(bookId, requests) {
      for (const request of requests)
        trader.sendText(`${describeRequest(request)}|55=${bookId.split(':')[1]}`)
    },
    async cancelAll(upTo) {
      trader.got.length = 0
      trader.sendText(`35=q|11=all-${upTo}|530=7`)
      while (!trader.got.splice(0).some((message) => message.type === type.massCancelReport))
        await once(trader.socket, 'data')
    },
    close() {
      trader.close()
      gateway.kill()
    },
  }
}

function describeRequest(request: SingleRequest): string {
  const { number } = request
  if (request.type !== 'place_order') return `35=F|11=cancel-${number}|41=${number}|54=${2 - (number % 2)}`
  const price = ((request.price ?? 0) / 100).toFixed(2)
  return `35=D|11=${number}|54=${request.side === 'buy' ? 1 : 2}|38=${request.quantity}|40=2|44=${price}|59=1`
}

export const quoters: Readonly<Record<string, (options: QuoterOptions) => Promise<Quoter>>> = {
  'JavaScript session': openSocketQuoter,
  'JavaScript HTTP': openHttpQuoter,
  'Python HTTP': openPythonQuoter,
  FIX: openFixQuoter,
}
