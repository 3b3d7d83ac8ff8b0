/** What a site's backend, its scripts and its page learn from two servers of one deployment. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startVerb } from '../../clients/cli/testing/harness.ts'
import { connect, connectHttp } from '../../clients/node/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { removeFolder, root, temporaryFolder } from '../support/processes.ts'
import { canRunPythonClient, python } from '../support/python.ts'

const hasPython = canRunPythonClient()

async function openHouse(serverUrls: string[] = []): Promise<TestHouse> {
  const house = await TestHouse.open({ clock: systemClock, settings: { serverUrls } })
  onTestFinished(() => house.close())
  return house
}

/** Only the second server has an auction, so a list shows which of them has responded. */
async function openPair() {
  const second = await openHouse()
  const { server } = await openHouse([second.server.url])
  return { url: server.url, stop: server.close, auctionId: await second.createAuction() }
}

test('CLIENT60 a backend and a later command go on with the server that theirs had named', async () => {
  const { auctionId, stop, url } = await openPair()
  const home = temporaryFolder()
  onTestFinished(() => removeFolder(home))
  const runList = () => startVerb(['auction', 'list', '--url', url], { XDG_CONFIG_HOME: home }).ended
  const http = connectHttp(url)
  await Promise.all([http.auctions({}), runList()])

  await stop()
  expect(await http.auctions({})).toMatchObject({ auctions: [{ id: auctionId }] })
  expect(await runList()).toMatchObject({
    stdout: expect.stringContaining(auctionId),
    stderr: expect.stringContaining('continuing with'),
  })
})

test.runIf(hasPython)('CLIENT60 Python leaves a frozen server, and then a dead one', async () => {
  const { auctionId, stop, url } = await openPair()
  const program = `
import asyncio, socket, sys
from martillo import Api
frozen = socket.create_server(("127.0.0.1", 0))
api = Api(f"http://127.0.0.1:{frozen.getsockname()[1]}", other_urls=[sys.argv[1]])
print(asyncio.run(api.register_buyer({"name": "Ada"}))["token"] != "", flush=True)
sys.stdin.read()
print(asyncio.run(api.list_auctions())["auctions"][0]["id"])`
  const env = { PYTHONPATH: join(root, 'clients/python/src') }
  const run = promisify(execFile)(python, ['-c', program, url], { env })
  run.child.stdout?.once('data', () => stop().then(() => run.child.stdin?.end()))
  expect(await run).toEqual({ stdout: `True\n${auctionId}\n`, stderr: '' })
})

test('HTTP34 the heartbeat of a polling bidder counts as a client, and a health check does not', async () => {
  const house = await openHouse()
  const propose = vi.spyOn(house.cluster, 'propose')
  const listReports = () =>
    propose.mock.calls.flatMap(([, command]) =>
      command.type === 'conduct' ? [command.hasClients === true] : [],
    )
  await house.createAuction()
  await house.ask('/readyz')
  propose.mockClear()
  await expect.poll(listReports).toContain(false)

  await house.ask('/readyz', { token: await house.tokenFor('ana', 'bidder') })
  await expect.poll(listReports).toContain(true)
})

test('CLIENT14 connectHttp resends a bid as often as its caller asks', async () => {
  const house = await openHouse()
  const auctionId = (await house.createAuction()) as AuctionId
  const http = connectHttp(house.server.url, await house.tokenFor('ana', 'bidder'), {
    unreachableRepeatsMax: 4,
  })
  const network = vi.spyOn(globalThis, 'fetch')
  onTestFinished(() => network.mockRestore())
  for (let lost = 0; lost < 4; lost++) network.mockRejectedValueOnce(new Error('the server is down'))

  expect(await http.placeBid({ auctionId, amount: 5_000 })).toMatchObject({ type: 'bid_accepted' })
  expect(network).toHaveBeenCalledTimes(5)
})

test('CLIENT61 a mistyped field gets one warning', async () => {
  const { operatorToken, server } = await openHouse()
  const warn = vi.spyOn(console, 'warn').mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  const http = connectHttp(server.url, operatorToken)
  const terms = { title: 'A clock', openingBid: 100, durationMs: 60_000, reservePrice: 500 }
  await http.createAuction(terms)
  await http.createAuction(terms)
  expect(warn.mock.calls).toEqual([[expect.stringContaining('reservePrice')]])
})

test('CLIENT62 a lot says why the token was refused, or could not be fetched', async () => {
  const house = await openHouse()
  const { detail } = (await house.ask('/readyz', { token: 'a.b.c' })).body
  const cases = [
    ['a.b.c', `the token is not valid: ${detail}`],
    [() => Promise.reject(new Error('status 502')), 'the token could not be fetched: status 502'],
  ] as const

  for (const [token, message] of cases) {
    const { session } = connect(house.server.url, { token })
    onTestFinished(() => session.close())
    const lot = session.lot('any')
    const beforeLoading = lot.getSnapshot()
    lot.subscribe(() => undefined)
    await expect.poll(() => lot.getSnapshot().error?.message).toBe(message)
    expect(lot.getServerSnapshot()).toBe(beforeLoading)
  }
})
