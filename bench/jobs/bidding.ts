/** A bidder bids once on each of many lots, from the command line and through both client libraries. */
import { clientUrl } from './javascript-reads.ts'
import { checkCount, type Job, type JobContext } from './job.ts'
import { createSale, step } from './sales.ts'

/** Both the job and its floor get a sale of their own, on which they bid `amount`. */
async function prepare({ random, size, startHouse }: JobContext) {
  const house = await startHouse()
  const { api } = house
  const token = await api.issueToken('ada', 'bidder', 'Ada')
  const own = await createSale(api, size, [token])
  const plain = await createSale(api, size, [token])

  async function checkBids(): Promise<void> {
    for (const id of [...own.lotIds, ...plain.lotIds])
      checkCount('bid', (await api.send<{ bidCount: number }>(`/auctions/${id}`)).bidCount, 1)
  }
  const amount = step * (1 + random.below(50))
  return { house, own, plain, amount, checkBids, env: { MARTILLO_TOKEN: token } }
}

const postOneBid = `
import { request } from 'node:http'
const [auctionId, amount] = process.argv.slice(1)
const headers = { authorization: 'Bearer ' + process.env.MARTILLO_TOKEN, 'content-type': 'application/json' }
request(process.env.MARTILLO_URL + '/bids', { method: 'POST', headers }, (response) => response.pipe(process.stdout))
  .end(JSON.stringify({ auctionId, amount: Number(amount) }))`

export const bidCommand: Job = {
  name: 'bid-command',
  unit: 'commands',
  usualSize: 2,
  measure: "the commands' CPU",
  floor: 'as many programs that post one bid with node:http',
  toFloorMax: 3,
  async run(context) {
    const { amount, checkBids, env, house, own, plain } = await prepare(context)
    const total = { ms: 0, floorMs: 0, serverCpuMs: 0 }
    for (const id of plain.lotIds)
      total.floorMs += (await house.runScript(postOneBid, [id, String(amount)], env)).cpuMs
    for (const id of own.lotIds) {
      const cost = await house.runCommand('bid', id, String(amount / 100), '--token', env.MARTILLO_TOKEN)
      total.ms += cost.cpuMs
      total.serverCpuMs += cost.serverCpuMs
    }

    await checkBids()
    return total
  },
}

/** `setup` defines `bid`, which takes a bid's fields, and `end`. */
const writeScript = (setup: string): string => `
const { MARTILLO_URL: url, MARTILLO_TOKEN: token } = process.env
const [amount, ...lotIds] = process.argv.slice(1)
${setup}
for (const auctionId of lotIds) await bid({ auctionId, amount: Number(amount) })
await end()`

const withSession = writeScript(`
const { session } = (await import('${clientUrl}')).connect(url, { token })
const bid = (fields) => session.placeBid(fields)
const end = () => session.close()`)

const withFetch = writeScript(`
const headers = { authorization: 'Bearer ' + token, 'content-type': 'application/json' }
const bid = async (fields) => (await fetch(url + '/bids', { method: 'POST', headers, body: JSON.stringify(fields) })).json()
const end = () => {}`)

export const javascriptBids: Job = {
  name: 'javascript-bids',
  unit: 'bids',
  usualSize: 200,
  measure: "the program's CPU",
  floor: 'the same bids posted with fetch',
  toFloorMax: 2,
  async run(context) {
    const { amount, checkBids, env, house, own, plain } = await prepare(context)
    const floor = await house.runScript(withFetch, [String(amount), ...plain.lotIds], env)
    const cost = await house.runScript(withSession, [String(amount), ...own.lotIds], env)

    await checkBids()
    return { ms: cost.cpuMs, floorMs: floor.cpuMs, serverCpuMs: cost.serverCpuMs, peakBytes: cost.peakBytes }
  },
}

const pythonStart = `
import json, os, sys
url, token = os.environ["MARTILLO_URL"], os.environ["MARTILLO_TOKEN"]
amount, lot_ids = int(sys.argv[1]), sys.argv[2:]`

const withPythonSession = `${pythonStart}
import asyncio
from martillo import Session

async def main():
    async with Session(url, token=token) as session:
        for lot_id in lot_ids:
            await session.place_bid(lot_id, amount)

asyncio.run(main())`

const withHttpClient = `${pythonStart}
import http.client
connection = http.client.HTTPConnection(url.removeprefix("http://"))
headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
for lot_id in lot_ids:
    connection.request("POST", "/bids", json.dumps({"auctionId": lot_id, "amount": amount}), headers)
    json.load(connection.getresponse())`

export const pythonBids: Job = {
  name: 'python-bids',
  unit: 'bids',
  usualSize: 200,
  measure: "the program's CPU",
  floor: 'the same bids posted with http.client',
  toFloorMax: 3,
  async run(context) {
    const { amount, checkBids, env, house, own, plain } = await prepare(context)
    const floor = await house.runPython(withHttpClient, [String(amount), ...plain.lotIds], env)
    const cost = await house.runPython(withPythonSession, [String(amount), ...own.lotIds], env)

    await checkBids()
    return { ms: cost.cpuMs, floorMs: floor.cpuMs, serverCpuMs: cost.serverCpuMs, peakBytes: cost.peakBytes }
  },
}
