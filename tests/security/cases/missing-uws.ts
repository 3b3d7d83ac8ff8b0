/**
 * A server on a machine where uWebSockets.js does not load.
 *
 * Expected: it starts, logs the consequences once, and runs auctions. Source: spec EDGE1.
 */
import { withoutUws } from '../../support/carriers.ts'
import { call } from '../../support/processes.ts'
import { opcodes, RawClient } from '../../support/raw-client.ts'
import type { Attack } from '../attack.ts'

export const attack: Attack = {
  point: 29,
  title: 'a machine on which uWebSockets.js does not load',
  async run(scene) {
    const house = await scene.house({
      env: { ...withoutUws, MARTILLO_LOG_LEVEL: 'info' },
    })
    const token = house.operatorToken()
    const created = await call(house.url, 'POST', '/auctions', {
      token,
      body: { title: 'A clock', tags: [], openingBid: 100, durationMs: 60_000 },
    })
    scene.holds('an auction is created', created.status === 201)
    const socket = await RawClient.openWebSocket(house.url)
    scene.onEnd(() => socket.destroy())
    socket.frame(opcodes.text, JSON.stringify({ type: 'subscribe', id: 1, auctionId: created.body['id'] }))
    await socket.until((text) => text.includes('"type":"subscribed"'))
    const { stderr } = await house.stop()
    const reports = stderr.split('\n').filter((line) => line.includes('slow_carrier'))
    scene.fact('reports', reports.length)
    scene.holds('one line reports it', reports.length === 1)
    scene.holds('it says why', reports[0]?.includes('GLIBC_2.38 not found') === true)
  },
}
