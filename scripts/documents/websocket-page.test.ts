/** The frames that docs/reference/websocket.md shows are those that a server sends, and its tables match the schemas. */
import { on } from 'node:events'
import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import WebSocket from 'ws'
import { privateEvents, publicEvents } from '../../protocol/socket/server-frames.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { call, until } from '../../tests/support/processes.ts'

const page = readFileSync(new URL('../../docs/reference/websocket.md', import.meta.url), 'utf8')
const differsEachRun = ['sessionId', 'serverTime', 'opensAt', 'closesAt', 't1', 't2']

/** Parses a frame, and replaces the values that differ in each run by their types. */
const readFrame = (text: string): unknown =>
  JSON.parse(text, (name, value) => (differsEachRun.includes(name) ? typeof value : value))

async function openAuction() {
  const house = await TestHouse.open()
  onTestFinished(() => house.close())
  const { url } = house.server
  const post = async (path: string, body: unknown, token?: string) =>
    (await call(url, 'POST', path, { body, ...(token && { token }) })).body as { id: string; token: string }
  const ada = await post('/buyers', { name: 'Ada' })
  const ben = await post('/buyers', { name: 'Ben' })
  const terms = JSON.parse(/-d '(\{"title".*)'/.exec(page)?.[1] ?? '')
  const { id: auctionId } = await post('/auctions', terms, house.operatorToken)
  return { house, url, post, ada, ben, auctionId }
}

test('the frames of the first section place a bid', async () => {
  const { ada, auctionId, url } = await openAuction()
  const socket = new WebSocket(`${url.replace('http', 'ws')}/ws`, ['martillo.v1.json', `bearer.${ada.token}`])
  onTestFinished(() => socket.terminate())
  const received: string[] = []
  socket.on('message', (data) => received.push(JSON.parse(String(data)).type))
  await expect.poll(() => received).toContain('hello')

  const section = page.slice(0, page.indexOf('## Connect'))
  for (const [frame] of section.matchAll(/\{"type".*\}/g)) socket.send(frame.replace('AUCTION', auctionId))

  await expect.poll(() => received).toEqual(expect.arrayContaining(['subscribed', 'bid_accepted', 'time']))
})

test('the recorded exchange replays, frame for frame', async () => {
  const { ada, auctionId, ben, house, post, url } = await openAuction()
  const steps = [...page.matchAll(/```text\n([^`]*)\n```/g)]
    .flatMap(([, block = '']) => block.split('\n'))
    .map((line) =>
      line.replaceAll('g6tdxc4td5ltdt44l5qf', auctionId).replaceAll('y6cm7ijfuzyrpvzu5osj', ada.id),
    )
  expect(steps.length).toBeGreaterThan(25)
  const connect = () => {
    const headers = { authorization: `Bearer ${ada.token}` }
    const socket = new WebSocket(`${url.replace('http', 'ws')}/ws`, 'martillo.v1.json', { headers })
    onTestFinished(() => socket.terminate())
    return { socket, frames: on(socket, 'message') }
  }
  const countBids = async () => (await call(url, 'GET', `/auctions/${auctionId}`)).body['bidCount']
  let session: ReturnType<typeof connect> | undefined
  for (const step of steps) {
    const frame = step.slice('ada → '.length)
    if (step === 'ada connects') session = connect()
    else if (step.startsWith('ada →')) session?.socket.send(frame)
    else if (step.startsWith('ada ←'))
      expect(readFrame(String((await session?.frames.next())?.value?.[0]))).toEqual(readFrame(frame))
    else if (step === 'ada loses the connection') {
      await until('her second bid has counted', async () => (await countBids()) === 2)
      session?.socket.terminate()
    } else if (step === 'ben bids 3000') await post('/bids', { auctionId, amount: 3000 }, ben.token)
    else if (step === 'the auction closes')
      await post(`/auctions/${auctionId}/close`, {}, house.operatorToken)
    else expect.fail(`unknown step: ${step}`)
  }
})

test('the tables list every event with its fields', () => {
  const common = ['type', 'auctionId', 'seq', 'epoch', 'serverTime']
  for (const [type, { shape }] of Object.entries({ ...publicEvents, ...privateEvents })) {
    const fields = Object.entries(shape)
      .filter(([name]) => !common.includes(name))
      .map(([name, schema]) => (schema.def.type === 'optional' ? `${name}?` : name))
    expect(page).toContain(`| \`${type}\` |${fields.length === 0 ? '' : ` \`${fields.join(', ')}\``} |`)
  }
})
