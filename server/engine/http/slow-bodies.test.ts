/** Bodies on slow lines. The server's clock moves only when a test advances it, except in the long run. */
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { type Clock, ManualClock, sleep, systemClock } from '../../../lib/runtime/clock.ts'
import { carriers } from '../../../tests/support/carriers.ts'
import { isLongRun } from '../../../tests/support/long-run.ts'
import { padPng, smallPng } from '../../../tests/support/pictures.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { RawClient } from '../../../tests/support/raw-client.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { BodyReader } from '../transport/body-reader.ts'
import type { HttpRequest } from '../transport/socket.ts'

async function open(settings: object, clock: Clock): Promise<TestHouse> {
  const pictures = temporaryFolder()
  const house = await TestHouse.open({ settings: { pictures, ...settings }, clock })
  onTestFinished(() => house.close().then(() => removeFolder(pictures)))
  return house
}

/** Sends the headers of a POST, and resolves when the server has asked for the body or refused it. */
async function beginPost(house: TestHouse, path: string, length: number, token?: string): Promise<RawClient> {
  const client = await RawClient.open(house.server.url)
  onTestFinished(() => client.destroy())
  const authorization = token === undefined ? '' : `Authorization: Bearer ${token}\r\n`
  client.write(
    `POST ${path} HTTP/1.1\r\nHost: x\r\n${authorization}Expect: 100-Continue\r\nContent-Length: ${length}\r\n\r\n`,
  )
  await client.until((text) => text.includes('\r\n\r\n'))
  return client
}

const findStatus = (text: string): string | undefined => /HTTP\/1\.1 ([2-5]\d\d) /.exec(text)?.[1]

async function readStatus(client: RawClient): Promise<number> {
  await client.until((text) => findStatus(text) !== undefined)
  return Number(findStatus(client.text))
}

test('EDGE5 a body that keeps moving ends when its granted time is up', () => {
  const clock = new ManualClock()
  const request = { has: () => false, header: () => '1000' } as unknown as HttpRequest
  const onDone = vi.fn()
  const limits = { bytesMax: 1000, deadlineMs: 10_000, grantMs: () => 50_000 }
  const reader = new BodyReader({ ...limits, request, clock, onDone })

  for (let second = 1; second < 60; second++) {
    clock.advance(1_000)
    reader.add(Uint8Array.of(0))
  }
  expect(onDone).not.toHaveBeenCalled()
  clock.advance(1_000)
  expect(onDone.mock.calls).toEqual([[{ ok: false, why: 'too_slow' }]])
})

describe.each(carriers)('on %s', (carrier) => {
  test('HTTP2 only a caller with the role gets more than ten seconds, and only while the body moves', async () => {
    const clock = new ManualClock()
    const house = await open({ carrier }, clock)
    const seller = await house.tokenFor('sam', 'seller')
    const bidder = await house.tokenFor('ann', 'bidder')
    const added = vi.spyOn(BodyReader.prototype, 'add')
    onTestFinished(() => added.mockRestore())

    // The seller's token is new to the server, so it is verified while the body arrives.
    const upload = await beginPost(house, '/pictures', smallPng.length, seller)
    const stalled = await beginPost(house, '/pictures', smallPng.length, seller)
    const others = [
      await beginPost(house, '/pictures', smallPng.length),
      await beginPost(house, '/pictures', smallPng.length, 'a.b.c'),
      await beginPost(house, '/pictures', smallPng.length, bidder),
      await beginPost(house, '/buyers', 100, seller),
    ]
    await house.ask('/sales', { token: seller })

    const steps = 20
    for (let at = 0; at < steps; at++) {
      const moving = at < 2 ? [upload, ...others] : [upload]
      added.mockClear()
      for (const client of moving) client.write(smallPng.subarray(at, at + 1))
      await expect.poll(() => added.mock.calls.length, { interval: 2 }).toBe(moving.length)
      clock.advance(6_000)
      if (at === 1) for (const client of [stalled, ...others]) expect(await readStatus(client)).toBe(408)
    }
    upload.write(smallPng.subarray(steps))
    expect(await readStatus(upload)).toBe(201)
  })

  test('RATE13 a crowd of slow uploads holds up no bid, even if it asks for the whole budget', async () => {
    const uploadBytes = 64 * 1024
    const crowd = 64
    const house = await open({ carrier, heldBytesMax: crowd * uploadBytes }, new ManualClock())
    const terms = { title: 'A lamp', openingBid: 100, durationMs: 3_600_000 }
    const lot = await house.call(house.operatorToken, 'createAuction', { body: terms })

    const uploads: RawClient[] = []
    for (let at = 0; at < crowd; at++) {
      const upload = await beginPost(
        house,
        '/pictures',
        uploadBytes,
        await house.tokenFor(`s${at}`, 'seller'),
      )
      upload.write('x')
      uploads.push(upload)
    }
    for (const upload of uploads.splice(60)) expect(await readStatus(upload)).toBe(503)

    // The clock stands still, so a bid that waited for an upload would never end.
    for (let at = 1; at <= 20; at++) {
      const token = await house.tokenFor(`b${at}`, 'bidder')
      const bid = await house.ask('/bids', { token, body: { auctionId: lot.id, amount: 10_000 * at } })
      expect(bid.body['type']).toBe('bid_accepted')
    }
    expect(uploads.filter(({ text }) => findStatus(text) === undefined)).toHaveLength(60)
  })
})

// uWebSockets.js keeps its own time, and would drop this upload after 8 to 12 s.
test.runIf(isLongRun)('HTTP2 a photo arrives at 100 kbit/s on each transport', async () => {
  const photo = padPng(400_000)
  const bytesPerTenth = 1_250
  const statuses = carriers.map(async (carrier) => {
    const house = await open({ carrier }, systemClock)
    const upload = await beginPost(house, '/pictures', photo.length, await house.tokenFor('sam', 'seller'))
    for (let at = 0; at < photo.length; at += bytesPerTenth) {
      upload.write(photo.subarray(at, at + bytesPerTenth))
      await sleep(systemClock, 100)
    }
    return await readStatus(upload)
  })
  expect(await Promise.all(statuses)).toEqual(carriers.map(() => 201))
})
