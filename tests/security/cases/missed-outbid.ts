/**
 * A bidder is outbid while disconnected, then reconnects. This is tested with each transport, and with a
 * killed server.
 *
 * Expected: `resumed` gives the bidder's current standing, and each missed private frame reaches the client
 * once. Source: spec SESSION13, CLIENT22.
 */

import type { Session, Socket, SocketHandlers, Transport } from '../../../clients/core/index.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { houseHttp, openSession, transport } from '../../support/bidder.ts'
import { carriers } from '../../support/carriers.ts'
import { TestCluster } from '../../support/cluster.ts'
import { until } from '../../support/processes.ts'
import type { Station } from '../../support/station.ts'
import type { Attack, Scene } from '../attack.ts'

const terms = { title: 'A clock', tags: [], openingBid: 100, durationMs: 3_600_000 }

/** A transport that can be taken offline. */
class Line implements Transport {
  readonly #open = new Set<{ readonly socket: Socket; readonly handlers: SocketHandlers }>()
  #isGone = false

  open(url: string, subprotocols: readonly string[], handlers: SocketHandlers): Socket {
    const target = this.#isGone ? 'http://127.0.0.1:1' : url
    const socket = transport.open(target, subprotocols, handlers)
    this.#open.add({ socket, handlers })
    return socket
  }

  set isGone(isGone: boolean) {
    this.#isGone = isGone
    for (const { socket, handlers } of this.#open) {
      socket.close(1000, 'gone')
      handlers.onClose(1006, 'gone')
    }
    this.#open.clear()
  }
}

/** A leading bidder that watches the auction and records its private updates. */
class Bidder {
  readonly seen: string[] = []
  readonly session: Session
  readonly line = new Line()
  #seq = 0

  constructor(url: string, token: string, codec: 'json' | 'msgpack', auctionId: AuctionId) {
    this.session = openSession(url, token, codec, { transport: this.line })
    this.session.on('private', ({ type, seq }) => this.seen.push(`${type} ${seq}`))
    this.session.on('standing', ({ you, seq }) => this.seen.push(`now ${you.status} ${seq}`))
    this.session.watch(auctionId, (event) => {
      if (event.type !== 'refused') this.#seq = event.auction.seq
    })
  }

  async reaches(seq: number): Promise<void> {
    await until(`event ${seq} is seen`, () => this.#seq >= seq)
  }
}

/**
 * Ann leads. While she is offline, Bob, Ann's other device and Bob again take the lead. Then she reconnects.
 */
async function outbidWhileAway(
  scene: Scene,
  what: string,
  house: { readonly url: string; readonly elsewhere: string; readonly operatorToken: string },
  away: (ann: Bidder) => Promise<() => Promise<void>>,
): Promise<void> {
  const operator = houseHttp(house.elsewhere, house.operatorToken)
  const { id: auctionId } = await operator.createAuction(terms)
  const [ann, bob] = await Promise.all(
    ['Ann', 'Bob'].map(async (name) => (await operator.registerBuyer({ name, interests: [] })).token),
  )
  for (const codec of ['json', 'msgpack'] as const) {
    const bidder = new Bidder(house.url, ann as string, codec, auctionId)
    const others = [bob, ann, bob].map((token) => openSession(house.elsewhere, token as string, 'json'))
    scene.onEnd(() => bidder.session.close())
    let { price = 0, seq } = await operator.auction(auctionId)
    const bidOf = async (session: Session): Promise<void> => {
      price = (price ?? 0) + 1_000
      const outcome = await session.placeBid({ auctionId, amount: price, kind: 'exact' })
      if (outcome.type !== 'bid_accepted') throw new Error(`refused: ${outcome.code}`)
      seq = outcome.seq
    }
    await bidOf(bidder.session)
    const first = seq
    await bidder.reaches(first)
    bidder.seen.length = 0
    const back = await away(bidder)
    for (const session of others) await bidOf(session)
    for (const session of others) session.close()
    await back()
    await bidder.reaches(seq)
    const expected = [`now outbid ${seq}`, `outbid ${first + 1}`, `outbid ${seq}`]
    await until('what was missed is seen', () => bidder.seen.length >= expected.length).catch(() => undefined)
    scene.fact(`${what}-${codec}`, bidder.seen.join(', '))
    scene.holds(`${what}, ${codec}: ${expected.join(', ')}`, bidder.seen.join() === expected.join())
    bidder.session.close()
  }
}

async function onCarrier(scene: Scene, carrier: string): Promise<void> {
  const house = await scene.house({ env: { MARTILLO_SERVER_CARRIER: carrier } })
  const where = { url: house.url, elsewhere: house.url, operatorToken: house.operatorToken() }
  await outbidWhileAway(scene, carrier, where, async ({ line, session }) => {
    line.isGone = true
    await until('the bidder is away', () => session.state.name === 'reconnecting')
    return async () => {
      line.isGone = false
    }
  })
}

async function afterKill(scene: Scene): Promise<void> {
  const cluster = await TestCluster.open({ nodes: 1, servers: 2 })
  scene.onEnd(() => cluster.close())
  const [first, second] = cluster.servers as [Station, Station]
  const where = { url: first.url, elsewhere: second.url, operatorToken: cluster.operatorToken() }
  await outbidWhileAway(scene, 'killed', where, async ({ session }) => {
    await first.kill()
    await until('the bidder is away', () => session.state.name === 'reconnecting')
    return () => first.start()
  })
}

export const attack: Attack = {
  point: 20,
  title: 'outbid while away: the standing and the private frames come with the resume',
  async run(scene) {
    for (const carrier of carriers) await onCarrier(scene, carrier)
    await afterKill(scene)
  },
}
