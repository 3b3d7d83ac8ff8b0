/**
 * An independent client, QuickFIX, trades through `martillo fix` (tests/e2e/quickfix_client.cpp).
 *
 * The client and the gateway are killed during trading. Every report must arrive once, and every order count
 * once. Set QUICKFIX_DICTIONARY to the path of FIX44.xml to validate every field. Skipped if
 * libquickfix-dev is not installed.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import {
  call,
  collect,
  freePort,
  type House,
  hasTool,
  listening,
  removeFolder,
  root,
  spawnMartillo,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'

// Debian's QuickFIX 1.15 has dynamic exception specifications in its headers, which are errors from C++17 on.
const compiler = ['-std=c++14', '-w']
const include = `echo '#include <quickfix/Application.h>' | g++ ${compiler.join(' ')} -E -x c++ - >/dev/null`
const here = hasTool('libquickfix-dev', 'sh', ['-c', include])
const folder = temporaryFolder()
const program = join(folder, 'quickfix_client')
const running = new Set<ChildProcess>()
let house: House

beforeAll(async () => {
  if (!here) return
  const source = join(root, 'tests/e2e/quickfix_client.cpp')
  const built = collect(spawn('g++', [...compiler, source, '-o', program, '-lquickfix']))
  house = await startHouse({ dataDir: join(folder, 'house') })
  succeeded(await built.exit)
})
afterAll(async () => {
  for (const child of running) child.kill('SIGKILL')
  if (here) await house.stop()
  removeFolder(folder)
})

/** `main` is the entry point of another release. */
async function startGateway(port: number): Promise<ChildProcess> {
  const args = [
    'fix',
    '--json',
    '--house',
    house.url,
    '--port',
    String(port),
    '--data',
    join(folder, `gateway-${port}`),
  ]
  const child = spawnMartillo(args)
  running.add(child)
  await listening(
    child,
    collect(child).exit.then((exit) => JSON.stringify(exit)),
  )
  return child
}

/** Kills it as a crash would, and waits until it is gone. */
async function kill(child: ChildProcess): Promise<void> {
  running.delete(child)
  const gone = new Promise((resolve) => child.once('close', resolve))
  child.kill('SIGKILL')
  await gone
}

interface Client {
  readonly child: ChildProcess
  readonly lines: () => readonly string[]
  send(line: string): void
}

function startClient(config: string, token: string): Client {
  const child = spawn(program, [config, token], { stdio: ['pipe', 'pipe', 'inherit'] })
  running.add(child)
  const { stdout } = collect(child)
  return {
    child,
    lines: () => stdout().split('\n').slice(0, -1),
    send: (line) => child.stdin?.write(`${line}\n`),
  }
}

/** QuickFIX prints a message before it stores its number. Waits until it has stored the number of the last one. */
async function settle(client: Client): Promise<void> {
  const last = Number(reportsOf(client.lines()).at(-1)?.get('34'))
  await until('the stored number', () => {
    client.send('expected')
    return client.lines().some((line) => Number(/^expected (\d+)$/.exec(line)?.[1]) > last)
  })
}

/** Parses the reports in a client's output into maps from tag number to value. */
function reportsOf(lines: readonly string[]): readonly ReadonlyMap<string, string>[] {
  return lines
    .filter((line) => line.startsWith('app '))
    .map(
      (line) =>
        new Map(
          line
            .slice(4)
            .split('|')
            .map((field) => field.split('=', 2) as [string, string]),
        ),
    )
    .filter((report) => report.get('35') === '8')
}

/** Opens a market with two traders, and writes the QuickFIX settings for one of them. The other buys 1, 2, 3 … lots. */
async function openMarket(market: string) {
  const operator = { token: house.operatorToken() }
  const act = async (
    path: string,
    body: object,
    token = operator.token,
  ): Promise<Record<string, unknown>> => {
    const answer = await call(house.url, 'POST', path, { token, body })
    expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
    return answer.body
  }
  await act('/markets', { id: market, feesTo: 'house' })
  await act('/books', { id: `${market}:gold`, base: 'GOLD', quote: 'USD' })
  const tokens: string[] = []
  for (const subject of ['quick', 'other']) {
    await act('/accounts', { marketId: market, subject })
    for (const asset of ['GOLD', 'USD']) {
      const transfer = {
        id: `${market}-${subject}-${asset}`,
        marketId: market,
        subject,
        asset,
        direction: 'deposit',
      }
      await act('/transfers', { ...transfer, amount: 1_000_000 })
    }
    tokens.push(String((await act('/tokens', { subject, roles: ['bidder'] }))['token']))
  }
  await act(`/books/${market}:gold/phase`, { phase: 'continuous' })
  const [quick = '', other = ''] = tokens
  let bought = 0
  const buy = (): Promise<unknown> => {
    bought += 1
    const order = { bookId: `${market}:gold`, number: bought, side: 'buy', price: 1_050, quantity: bought }
    return act('/orders', order, other)
  }

  const port = await freePort()
  const config = join(folder, `${market}.cfg`)
  const dictionary = process.env['QUICKFIX_DICTIONARY']
  const settings = {
    ConnectionType: 'initiator',
    ReconnectInterval: 1,
    HeartBtInt: 5,
    FileStorePath: join(folder, `${market}-store`),
    StartTime: '00:00:00',
    EndTime: '00:00:00',
    SocketConnectHost: '127.0.0.1',
    SocketConnectPort: port,
    ...(dictionary === undefined
      ? { UseDataDictionary: 'N' }
      : { UseDataDictionary: 'Y', DataDictionary: dictionary }),
  }
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}`)
  const session = ['[SESSION]', 'BeginString=FIX.4.4', 'SenderCompID=QUICK', `TargetCompID=${market}`]
  writeFileSync(config, ['[DEFAULT]', ...lines, ...session, ''].join('\n'))

  return { buy, config, port, quick }
}

const summarize = (lines: readonly string[]): readonly string[] =>
  reportsOf(lines).map((report) => ['11', '150', '151', '14'].map((field) => report.get(field)).join(' '))

test.runIf(here)(
  'FIX4, FIX5 QuickFIX gets every report once, and its orders count once, through kills',
  async () => {
    const { buy, config, port, quick } = await openMarket('nyx')
    let gateway = await startGateway(port)
    const first = startClient(config, quick)
    await until('the logon', () => first.lines().includes('logon'))
    first.send('sell 1 100 10.50')
    await until('the report', () => reportsOf(first.lines()).length === 1)
    await buy()
    await until('the trade', () => reportsOf(first.lines()).length === 2)

    await kill(first.child)
    await buy()
    await kill(gateway)
    await buy()
    gateway = await startGateway(port)
    const second = startClient(config, quick)
    await until('what it missed', () => reportsOf(second.lines()).length >= 2)
    await buy()
    await until('the next trade', () => reportsOf(second.lines()).length >= 3)

    // These orders are sent while the gateway is down. It later requests them, and QuickFIX resends them.
    await kill(gateway)
    await until('the end of the session', () => second.lines().includes('logout'))
    second.send('sell 2 7 11.00')
    second.send('cancel 3 1 sell')
    await buy()
    gateway = await startGateway(port)
    await until('all reports', () => reportsOf(second.lines()).length >= 6)
    second.send('quit')
    await until('the end', () => second.child.exitCode !== null)
    expect(second.child.exitCode).toBe(0)

    const reports = [...reportsOf(first.lines()), ...reportsOf(second.lines())]
    const said = summarize([...first.lines(), ...second.lines()])
    expect(said).toEqual([
      ...['1 0 100 0', '1 F 99 1', '1 F 97 3', '1 F 94 6', '1 F 90 10', '1 F 85 15', '2 0 7 0', '3 4 0 15'],
    ])
    expect(new Set(reports.map((report) => report.get('17'))).size).toBe(reports.length)
    const { body } = await call(house.url, 'GET', '/accounts/nyx', { token: quick })
    expect(body['orders']).toMatchObject([{ number: 2, left: 7, price: 1_100 }])
    expect(second.lines().filter((line) => /\|35=[35]\|.*58=/.test(line))).toEqual([])
  },
)

test.runIf(here)(
  'FIX4 QuickFIX gets a fill that it missed, even after a logon with a bad token',
  async () => {
    const { buy, config, port, quick } = await openMarket('lost')
    const gateway = await startGateway(port)
    const first = startClient(config, quick)
    await until('the logon', () => first.lines().includes('logon'))
    first.send('sell 1 100 10.50')
    await until('the report', () => reportsOf(first.lines()).length === 1)
    await settle(first)
    await kill(first.child)
    await buy()

    const refused = startClient(config, 'nonsense')
    await until('the refusal', () => refused.lines().includes('logout'))
    await kill(refused.child)

    const second = startClient(config, quick)
    await until('the logon', () => second.lines().includes('logon'))
    await buy()
    await until('the later fill', () => summarize(second.lines()).includes('1 F 97 3'))
    expect(summarize(second.lines())).toEqual(['1 F 99 1', '1 F 97 3'])
    await Promise.all([kill(second.child), kill(gateway)])
  },
)
