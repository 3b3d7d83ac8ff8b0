import { afterEach, describe, expect, test } from 'vitest'
import { ManualClock, sleep } from '../../../lib/runtime/clock.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { commitmentOf } from '../../../protocol/auctions/commitments.ts'
import type { NotificationMessage } from '../../../protocol/auctions/notifications.ts'
import type { AuctionId, GroupId, RequestId, SaleId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import { ClusterError, type Command, type Reply, reads } from '../../../state-cluster/index.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import type { NotificationSink } from './notification-sink.ts'
import { Publisher } from './publisher.ts'
import { behindPerRecipientMax } from './recipient-queues.ts'

const groupId = 0 as GroupId
const serverId = 'server-1' as ServerId

class Bench {
  readonly clock = new ManualClock()
  readonly cluster = new MemoryCluster(this.clock)
  readonly faults: unknown[] = []
  /** Messages that were handed over, in order. */
  readonly published: NotificationMessage[] = []
  /** Decides about each message; may fail or wait. */
  accept: (message: NotificationMessage) => Promise<void> | void = () => undefined
  underWay = 0
  dropped = 0
  readonly waitsForReceivers: boolean
  underWayMax = 0
  epoch: number | undefined
  publisher: Publisher
  #requests = 0

  constructor(windowMax = 100, waitsForReceivers = false) {
    this.waitsForReceivers = waitsForReceivers
    this.publisher = this.start(windowMax)
  }

  start(windowMax = 100, readers: Partial<NotificationSink> = {}): Publisher {
    const publisher = new Publisher({
      cluster: this.cluster,
      clock: this.clock,
      random: () => 1,
      logger: silentLogger,
      metrics: {
        notifications: { add: () => undefined },
        notificationFailures: { add: () => undefined },
        notificationsDropped: {
          add: (count) => {
            this.dropped += count
          },
        },
      },
      sink: {
        ...readers,
        waitsForReceivers: this.waitsForReceivers,
        publish: async (messages) => {
          this.underWay += 1
          this.underWayMax = Math.max(this.underWayMax, this.underWay)
          try {
            for (const message of messages as NotificationMessage[]) {
              await this.accept(message)
              this.published.push(message)
            }
          } finally {
            this.underWay -= 1
          }
        },
      },
      serverId,
      groupId,
      windowMax,
      epoch: () => this.epoch,
      fault: (error) => this.faults.push(error),
    })
    this.cluster.subscribe(groupId, (batch) => {
      if (batch.hasOutboxEntries) publisher.wake()
    })
    return publisher
  }

  async register(): Promise<void> {
    const reply = await this.cluster.propose(groupId, { type: 'enlist_server', serverId })
    if (reply.ok && reply.type === 'server') this.epoch = reply.epoch
  }

  request(): RequestId {
    this.#requests += 1
    return `r${this.#requests}` as RequestId
  }

  propose(command: Command): Promise<Reply> {
    return this.cluster.propose(groupId, command)
  }

  buyer(id: string, interests: readonly string[], endpoint?: string): Promise<Reply> {
    return this.propose({
      type: 'register_buyer',
      subject: id as SubjectId,
      requestId: this.request(),
      buyerId: id as SubjectId,
      name: id,
      interests,
      serverId,
      ...(endpoint === undefined ? {} : { endpoint }),
    })
  }

  create(
    name: string,
    tags: readonly string[],
    reserve?: number,
    more: Partial<Extract<Command, { type: 'create_auction' }>['terms']> = {},
  ): Promise<Reply> {
    return this.propose({
      type: 'create_auction',
      subject: 'seller' as SubjectId,
      requestId: this.request(),
      auctionId: name as AuctionId,
      serverId,
      terms: {
        title: name,
        tags,
        format: 'english',
        currency: 'USD',
        openingBid: 1,
        durationMs: 1_000_000,
        increments: [{ from: 0, step: 1 }],
        ...(reserve === undefined ? {} : { reserve }),
        ...more,
      },
    })
  }

  bid(auctionId: string, subject: string, amount: number): Promise<Reply> {
    return this.propose({
      type: 'place_bid',
      subject: subject as SubjectId,
      requestId: this.request(),
      auctionId: auctionId as AuctionId,
      amount,
      kind: 'max',
    })
  }

  end(type: 'close_auction' | 'cancel_auction' | 'reopen_lot', auctionId: string): Promise<Reply> {
    const subject = 'seller' as SubjectId
    return this.propose({
      type,
      subject,
      requestId: this.request(),
      auctionId: auctionId as AuctionId,
      operator: true,
    })
  }

  /** Runs until the outbox is empty, and advances the time for waits. */
  async drain(): Promise<void> {
    await this.until(() => this.outbox() === 0)
  }

  outbox(): number {
    return this.cluster.status().groups[0]?.outboxLength ?? 0
  }

  async until(holds: () => boolean): Promise<void> {
    while (!holds()) {
      await new Promise((resolve) => setImmediate(resolve))
      this.clock.advance(10)
    }
  }

  async settle(): Promise<void> {
    for (let round = 0; round < 20; round += 1) await new Promise((resolve) => setImmediate(resolve))
  }

  /** The published messages as "KIND recipient", in order. */
  messages(): string[] {
    return this.published.map(({ recipient, event }) => `${event.data.kind} ${recipient}`)
  }
}

let bench: Bench
afterEach(async () => {
  const stopping = bench.publisher.stop()
  await bench.settle()
  await stopping
  expect(bench.faults).toEqual([])
})

describe('the publisher', () => {
  test('COMMIT3 a new buyer hears nothing of an auction in which bids are only revealed', async () => {
    bench = new Bench()
    await bench.register()
    bench.publisher.start()
    await bench.create('open', ['clocks'])
    await bench.create('closed', ['clocks'], undefined, {
      format: 'sealed',
      formatTerms: { revealForMs: 60_000 },
    })
    const subject = 'ann' as SubjectId
    const auctionId = 'closed' as AuctionId
    const commitment = 'a'.repeat(64)
    const requestId = bench.request()
    expect(
      await bench.propose({ type: 'commit_bid', subject, requestId, auctionId, commitment }),
    ).toMatchObject({
      ok: true,
    })
    await bench.end('close_auction', 'closed')
    await bench.drain()
    await bench.buyer('bob', ['clocks'])
    await bench.drain()
    const matching = bench.published.find(({ recipient }) => recipient === 'bob')
    expect(matching?.event.data.auctions?.map(({ id }) => id)).toEqual(['open'])
  })

  test('COMMIT10 and PUBLISH1 those who have not revealed their bid are notified while there is time', async () => {
    bench = new Bench()
    await bench.register()
    const formatTerms = { revealForMs: 60_000 }
    const bidders = Array.from({ length: 600 }, (_, at) => `bidder-${at}` as SubjectId)
    for (const name of ['lot', 'late']) {
      await bench.create(name, [], undefined, { format: 'sealed', formatTerms })
      for (const subject of name === 'lot' ? bidders : bidders.slice(0, 3)) {
        const base = { subject, auctionId: name as AuctionId }
        const bid = { auctionId: base.auctionId, bidder: subject, amount: 700, nonce: '0'.repeat(32) }
        const commitment = commitmentOf(bid)
        await bench.propose({ type: 'commit_bid', ...base, requestId: bench.request(), commitment })
      }
      await bench.end('close_auction', name)
    }
    // These have revealed by the time at which the entry is read, and the other auction is over.
    const revealed = bidders.filter((_, at) => at % 3 === 0)
    for (const subject of revealed)
      await bench.propose({
        type: 'reveal_bid',
        subject,
        requestId: bench.request(),
        auctionId: 'lot' as AuctionId,
        amount: 700,
        nonce: '0'.repeat(32),
      })
    await bench.end('cancel_auction', 'late')
    bench.publisher.start()
    await bench.drain()
    const sent = bench.published.filter(({ event }) => event.data.kind === 'REVEAL_BID')
    expect(new Set(sent.map(({ event }) => event.data.auction?.id))).toEqual(new Set(['lot']))
    expect(sent.map(({ recipient }) => recipient)).toEqual(bidders.filter((one) => !revealed.includes(one)))
  })

  test('PUBLISH1 each kind goes to its recipients, with the public view and nothing secret', async () => {
    bench = new Bench()
    await bench.register()
    bench.publisher.start()
    await bench.create('early', ['clocks'])
    await bench.drain()
    await bench.buyer('ann', ['clocks', 'maps'], 'https://ann.example/hook')
    await bench.buyer('bob', ['maps'])
    await bench.buyer('cleo', [])
    await bench.drain()
    await bench.create('lot', ['maps'], 7_654_321)
    await bench.drain()
    expect(bench.messages()).toEqual(['MATCHING_AUCTIONS ann', 'NEW_AUCTION ann', 'NEW_AUCTION bob'])
    const [matching] = bench.published
    expect(matching?.event.data.auctions?.map(({ id }) => id)).toEqual(['early'])
    expect(matching).toMatchObject({ endpoint: 'https://ann.example/hook', recipient: 'ann' })

    bench.published.length = 0
    await bench.bid('lot', 'ann', 5_000_000)
    await bench.bid('lot', 'bob', 9_000_000)
    await bench.drain()
    expect(bench.messages().sort()).toEqual(['NEW_BID ann', 'NEW_BID bob', 'OUTBID ann'])
    expect(bench.messages().indexOf('NEW_BID ann')).toBeLessThan(bench.messages().indexOf('OUTBID ann'))
    expect(JSON.stringify(bench.published)).not.toContain('9000000')

    bench.published.length = 0
    await bench.end('close_auction', 'lot')
    await bench.drain()
    expect(bench.messages().sort()).toEqual(['END_OF_AUCTION ann', 'WON_AUCTION bob'])
    const won = bench.published.find(({ event }) => event.data.kind === 'WON_AUCTION')
    expect(won?.event).toMatchObject({
      specversion: '1.0',
      type: 'martillo.won_auction.v1',
      subject: 'lot',
      data: { price: 7_654_321, auction: { status: 'sold', winner: 'bidder-2' } },
    })

    bench.published.length = 0
    await bench.bid('early', 'ann', 10)
    await bench.bid('early', 'stranger', 20)
    await bench.end('cancel_auction', 'early')
    await bench.drain()
    expect(
      bench
        .messages()
        .filter((text) => text.startsWith('CANCELED'))
        .sort(),
    ).toEqual(['CANCELED_AUCTION ann', 'CANCELED_AUCTION stranger'])
    const ids = bench.published.map(({ id }) => id)
    expect(new Set(ids).size).toBe(ids.length)
    expect(bench.published.every(({ id, event }) => id === event.id && id.startsWith('0-'))).toBe(true)
  })

  test('CLERK8 all bidders hear that a lot is open again, and nobody that it has ended who did not know yet', async () => {
    bench = new Bench()
    await bench.register()
    const saleId = 'spring' as SaleId
    const charges = { premium: [], taxBasisPoints: 0, taxOn: 'both', feePerLot: 0 } as const
    const terms = { title: 'Clocks', currency: 'USD', charges, needsApproval: false, auctioneers: [] }
    const by = (subject: string) => ({ subject: subject as SubjectId, requestId: bench.request(), saleId })
    await bench.propose({ type: 'create_sale', ...by('seller'), terms })
    expect(await bench.create('spring:1', [])).toMatchObject({ ok: true })
    for (const [at, bidder] of ['ann', 'bob'].entries()) {
      await bench.propose({ type: 'enter_sale', ...by(bidder) })
      await bench.bid('spring:1', bidder, 10 + at)
    }
    await bench.end('close_auction', 'spring:1')
    expect(await bench.end('reopen_lot', 'spring:1')).toMatchObject({ ok: true })
    bench.publisher.start()
    await bench.drain()
    const ofEnds = () => bench.messages().filter((text) => !text.includes('BID'))
    expect(ofEnds().sort()).toEqual(['REOPENED_AUCTION ann', 'REOPENED_AUCTION bob', 'WON_AUCTION bob'])
    expect(ofEnds()[0]).toBe('WON_AUCTION bob')
    bench.published.length = 0
    await bench.end('close_auction', 'spring:1')
    await bench.drain()
    expect(ofEnds().sort()).toEqual(['END_OF_AUCTION ann', 'WON_AUCTION bob'])
  })

  test('PUBLISH2 nothing is acknowledged before the queue has it: after a stop the same messages come again', async () => {
    bench = new Bench()
    await bench.register()
    await bench.buyer('ann', ['maps'])
    for (let at = 0; at < 10; at += 1) await bench.create(`lot-${at}`, ['maps'])
    const { promise: gate, resolve: letGo } = Promise.withResolvers<void>()
    const seen: string[] = []
    bench.accept = (message) => {
      seen.push(message.id)
      return seen.length > 4 ? gate : undefined
    }
    bench.publisher.start()
    // The queue has four of the messages: ten new auctions and the match for the new buyer.
    await bench.until(() => seen.length === 5 && bench.outbox() === 11 - 4)
    await bench.settle()
    expect(bench.outbox()).toBe(11 - 4)
    const stopping = bench.publisher.stop()
    letGo()
    await bench.settle()
    await stopping
    const before = bench.published.map(({ id }) => id)
    // The queue has taken the fifth meanwhile, and the last acknowledgement names it.
    expect(before).toEqual(seen)
    expect(bench.outbox()).toBe(11 - 5)
    bench.accept = () => undefined
    bench.published.length = 0
    bench.publisher = bench.start()
    bench.publisher.start()
    await bench.drain()
    const after = bench.published.map(({ id }) => id)
    expect(after).toHaveLength(6)
    expect(new Set([...before, ...after]).size).toBe(11)
  })

  test('PUBLISH2 entries are acknowledged in bulk, and none is published twice by a read that began before', async () => {
    bench = new Bench()
    await bench.register()
    await bench.buyer('ann', ['maps'])
    const acknowledged: number[] = []
    const propose = bench.cluster.propose.bind(bench.cluster)
    bench.cluster.propose = async (group, command) => {
      if (command.type === 'acknowledge_positions') acknowledged.push(command.positions.length)
      return propose(group, command)
    }
    const read = bench.cluster.read.bind(bench.cluster)
    bench.cluster.read = async (of, args) => {
      const answer = await read(of, args)
      // The answer is on its way while acknowledgements are made.
      if (of.code === reads.outbox.code) await sleep(bench.clock, 250)
      return answer
    }
    bench.publisher.start()
    for (let at = 0; at < 200; at += 1) {
      await bench.create(`lot-${at}`, ['maps'])
      // It reads all again that is not acknowledged.
      if (at % 10 === 0) bench.publisher.gained()
      bench.clock.advance(5)
      await bench.settle()
    }
    await bench.drain()
    // The last answer arrives, so that the publisher can stop.
    bench.cluster.read = read
    bench.clock.advance(250)
    await bench.settle()
    const ids = bench.published.map(({ id }) => id)
    expect(ids).toHaveLength(201)
    expect(new Set(ids).size).toBe(201)
    expect(acknowledged.reduce((sum, one) => sum + one, 0)).toBe(201)
    expect(acknowledged.length).toBeLessThan(20)
  })

  test("PUBLISH3 a recipient's messages keep their order; a slow recipient does not delay the others", async () => {
    bench = new Bench(50)
    await bench.register()
    await bench.buyer('slow', ['maps'])
    await bench.buyer('quick', ['maps'])
    const { promise: gate, resolve: letGo } = Promise.withResolvers<void>()
    bench.accept = ({ recipient }) => (recipient === 'slow' ? gate : undefined)
    bench.publisher.start()
    for (let at = 0; at < 20; at += 1) await bench.create(`lot-${at}`, ['maps'])
    const lots = (who: string) =>
      bench.published.filter(({ recipient }) => recipient === who).map(({ event }) => event.subject)
    await bench.until(() => lots('quick').length === 20)
    expect(lots('slow')).toEqual([])
    expect(bench.underWayMax).toBeLessThanOrEqual(2)
    letGo()
    await bench.drain()
    const inOrder = Array.from({ length: 20 }, (_, at) => `lot-${at}`)
    expect(lots('slow')).toEqual(inOrder)
    expect(lots('quick')).toEqual(inOrder)
  })

  test('ENDPOINT1, ENDPOINT3 and ENDPOINT4 each webhook of a buyer gets its kinds, in a line and with secrets of its own', async () => {
    bench = new Bench()
    await bench.register()
    await bench.buyer('ann', [], 'https://ann.example/1')
    const set = (endpointId: string, more: object): Promise<Reply> =>
      bench.propose({
        type: 'set_endpoint',
        buyerId: 'ann' as SubjectId,
        endpointId,
        url: `https://ann.example/${endpointId}`,
        kinds: [],
        isPaused: false,
        secret: 1,
        formerForMs: 0,
        ...more,
      })
    await set('all', {})
    await set('all', { secret: 2, formerForMs: 60_000 })
    await set('outbid', { kinds: ['OUTBID'] })
    await set('paused', { isPaused: true })
    bench.publisher.start()
    await bench.create('clock', [])
    await bench.bid('clock', 'ann', 10)
    await bench.drain()
    await bench.bid('clock', 'ben', 20)
    await bench.drain()
    const ofAnn = bench.published
      .filter(({ event, recipient }) => recipient === 'ann' && event.subject === 'clock')
      .map(({ endpoint, event, id, line, signers }) => [
        event.data.kind,
        endpoint,
        id.slice(4),
        line,
        signers,
      ])
    const all = ['https://ann.example/all', 'ann/all', 'ann/all', ['ann/all/2', 'ann/all/1']]
    expect(ofAnn.sort()).toEqual([
      ['NEW_BID', 'https://ann.example/1', 'ann', undefined, undefined],
      ['NEW_BID', ...all],
      ['OUTBID', 'https://ann.example/1', 'ann', undefined, undefined],
      ['OUTBID', ...all],
      ['OUTBID', 'https://ann.example/outbid', 'ann/outbid', 'ann/outbid', ['ann/outbid/1']],
    ])
  })

  test('PUBLISH8 of its bids a buyer hears once a second for each auction, of the latest, and of all else at once', async () => {
    bench = new Bench()
    await bench.register()
    bench.publisher.start()
    for (const name of ['clock', 'map']) await bench.create(name, [])
    const sent = () =>
      bench.published.map(({ event }) => `${event.data.kind} ${event.subject} ${event.data.seq}`)
    /** Places a bid and lets the publisher read it. Otherwise the outbox would keep only the latest notification. */
    const bid = async (auctionId: string, who: string, amount: number): Promise<void> => {
      await bench.bid(auctionId, who, amount)
      await bench.settle()
      bench.clock.advance(20)
      await bench.settle()
    }
    for (const amount of [10, 20, 30]) await bid('clock', 'ann', amount)
    await bid('map', 'ann', 10)
    // The bid on the map is sent at once, and what was before it too.
    expect(sent()).toEqual(['NEW_BID clock 2', 'NEW_BID clock 4', 'NEW_BID map 2'])
    await bid('clock', 'ann', 40)
    bench.clock.advance(900)
    await bench.settle()
    expect(sent()).toHaveLength(3)
    bench.clock.advance(100)
    await bench.drain()
    expect(sent().at(-1)).toBe('NEW_BID clock 5')
    await bid('clock', 'ann', 50)
    await bid('clock', 'ben', 60)
    expect(sent().slice(4).sort()).toEqual(['NEW_BID clock 6', 'NEW_BID clock 7', 'OUTBID clock 7'])
    await bench.drain()
  })

  test('ARCHIVE7 what was published by nobody until its auction was removed is dropped, and counted', async () => {
    const dayMs = 86_400_000
    bench = new Bench()
    await bench.register()
    const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000, archiveAfterMs: dayMs }
    await bench.propose({
      type: 'configure_house',
      settings: { ...settings, historyForMs: dayMs },
      features: [],
    })
    await bench.buyer('ann', ['maps'])
    await bench.create('old', ['maps'])
    await bench.bid('old', 'ann', 5)
    await bench.end('close_auction', 'old')
    for (let day = 0; day < 10; day += 1) {
      bench.clock.advance(dayMs)
      await bench.end('cancel_auction', 'none')
    }
    expect(await bench.cluster.read(reads.removedAuction, { auctionId: 'old' as AuctionId })).toBeGreaterThan(
      0,
    )
    const waiting = bench.outbox()
    await bench.create('new', ['maps'])
    bench.publisher.start()
    await bench.drain()
    expect(bench.messages().sort()).toEqual(['MATCHING_AUCTIONS ann', 'NEW_AUCTION ann'])
    expect(bench.dropped).toBe(waiting - 1)
    expect(bench.dropped).toBeGreaterThan(1)
  })

  test.each([
    [{}, ['ann', 'bob']],
    [{ isReadByNotifier: true }, ['ann']],
    [{ webhooksOnly: true }, ['ann']],
  ])('MATCH7 with the sink %o, each lot makes a NEW_AUCTION for %o', async (readers, recipients) => {
    bench = new Bench()
    bench.publisher = bench.start(100, readers)
    await bench.register()
    await bench.buyer('ann', ['maps'], 'https://ann.example/hook')
    await bench.buyer('bob', ['maps'])
    bench.publisher.start()
    await bench.drain()

    for (const lot of ['atlas', 'chart']) await bench.create(lot, ['maps'])
    await bench.drain()

    expect(bench.messages().sort()).toEqual(recipients.flatMap((id) => Array(2).fill(`NEW_AUCTION ${id}`)))
  })

  test('PUBLISH4 a message that the queue does not take is offered again, in order, until it does', async () => {
    bench = new Bench()
    await bench.register()
    await bench.buyer('ann', ['maps'])
    let failures = 0
    bench.accept = () => {
      failures += 1
      if (failures % 3 !== 0) throw new Error('queue away')
    }
    bench.publisher.start()
    for (let at = 0; at < 10; at += 1) await bench.create(`lot-${at}`, ['maps'])
    await bench.drain()
    expect(bench.published.map(({ event }) => event.subject)).toEqual(
      Array.from({ length: 10 }, (_, at) => `lot-${at}`),
    )
    expect(failures).toBe(30)
  })

  test('PUBLISH5 at most the window is in progress, however many recipients there are', async () => {
    bench = new Bench(7)
    await bench.register()
    await Promise.all(Array.from({ length: 600 }, (_, at) => bench.buyer(`buyer-${at}`, ['maps'])))
    bench.publisher.start()
    await bench.drain()
    bench.accept = () => new Promise((resolve) => setImmediate(resolve))
    await bench.create('lot', ['maps'])
    await bench.drain()
    expect(bench.published).toHaveLength(600)
    expect(new Set(bench.published.map(({ recipient }) => recipient)).size).toBe(600)
    expect(bench.underWayMax).toBe(7)
  })

  test('PUBLISH5 recipients that are behind leave the window to others, hold so much each, and get the end of an auction', async () => {
    bench = new Bench(40, true)
    await bench.register()
    const stuck = Array.from({ length: 5 }, (_, at) => `stuck-${at}`)
    for (const id of [...stuck, 'quick']) await bench.buyer(id, ['maps'], `https://${id}.example/`)
    const { promise: gate, resolve: letGo } = Promise.withResolvers<void>()
    bench.accept = ({ recipient }) => (recipient === 'quick' ? undefined : gate)
    bench.publisher.start()
    const lots = (who: string, kind: string) =>
      bench.published.filter(({ recipient, event }) => recipient === who && event.data.kind === kind)
    for (let at = 0; at < 100; at += 1) await bench.create(`lot-${at}`, ['maps'])
    await bench.until(() => lots('quick', 'NEW_AUCTION').length === 100)
    expect(bench.dropped).toBe(5 * (100 - behindPerRecipientMax))
    await bench.bid('lot-1', 'stuck-0', 500)
    await bench.end('cancel_auction', 'lot-1')
    await bench.settle()
    letGo()
    await bench.drain()
    expect(lots('stuck-0', 'NEW_AUCTION')).toHaveLength(behindPerRecipientMax)
    expect(lots('stuck-0', 'CANCELED_AUCTION')).toHaveLength(1)
  })

  test('BUYER6 a bidder of another group than the first is noted in that, once, and again after a failure', async () => {
    bench = new Bench()
    const first = 7 as GroupId
    Object.assign(bench.cluster, { groups: [first, groupId] })
    await bench.register()
    await bench.buyer('ann', [])
    const noted: string[] = []
    let isAway = true
    const propose = bench.cluster.propose.bind(bench.cluster)
    bench.cluster.propose = async (group, command) => {
      if (group !== first) return propose(group, command)
      noted.push(JSON.stringify(command))
      if (isAway) throw new ClusterError('unavailable', 'made on purpose')
      return { ok: true, type: 'done' }
    }
    bench.publisher.start()
    for (const lot of ['a', 'b', 'c']) {
      await bench.create(lot, ['maps'])
      await bench.bid(lot, 'ann', 500)
      await bench.bid(lot, 'stranger', 900)
      await bench.drain()
      await bench.settle()
      if (lot === 'b') isAway = false
    }
    await bench.create('d', ['maps'])
    await bench.bid('d', 'ann', 500)
    await bench.drain()
    const note = JSON.stringify({ type: 'note_bidder', buyerId: 'ann' })
    expect(noted.length).toBeGreaterThan(2)
    expect(new Set(noted)).toEqual(new Set([note]))
    const before = noted.length
    await bench.create('e', ['maps'])
    await bench.bid('e', 'ann', 500)
    await bench.drain()
    expect(noted).toHaveLength(before)
  })

  test('PUBLISH7 a page of outbox entries reads each of its auctions and buyers once, all at the same time', async () => {
    bench = new Bench()
    await bench.register()
    const buyers = ['a', 'b', 'c']
    await Promise.all(buyers.map((id) => bench.buyer(id, [])))
    const lots = Array.from({ length: 10 }, (_, at) => `lot-${at}`)
    for (const lot of lots) await bench.create(lot, [])
    for (const [at, buyer] of buyers.entries())
      for (const lot of lots) await bench.bid(lot, buyer, 1_000 * (at + 1))
    const asked = { auction: 0, buyer: 0 }
    let inFlight = 0
    let inFlightMax = 0
    const ask = bench.cluster.read.bind(bench.cluster)
    bench.cluster.read = async (read, args) => {
      const name =
        read.code === reads.auction.code ? 'auction' : read.code === reads.buyer.code ? 'buyer' : undefined
      if (name === undefined) return ask(read, args)
      asked[name] += 1
      inFlight += 1
      inFlightMax = Math.max(inFlightMax, inFlight)
      await new Promise((resolve) => setImmediate(resolve))
      inFlight -= 1
      return ask(read, args)
    }
    bench.publisher.start()
    await bench.drain()
    expect(bench.messages().filter((text) => text.startsWith('NEW_BID'))).toHaveLength(30)
    expect(asked).toEqual({ auction: 10, buyer: 3 })
    expect(inFlightMax).toBe(13)
  })

  test('TIMELINE5 a restored house gives its notifications other ids, at the same positions', async () => {
    const ids: string[][] = []
    for (const timeline of [undefined, 'b', 'c']) {
      if (bench !== undefined) await bench.publisher.stop()
      bench = new Bench()
      await bench.register()
      await bench.buyer('ann', ['maps'])
      await bench.create('lot', ['maps'])
      await bench.bid('lot', 'ann', 100)
      if (timeline !== undefined) await bench.propose({ type: 'begin_timeline', timeline })
      await bench.end('close_auction', 'lot')
      await bench.register()
      bench.publisher.start()
      await bench.drain()
      expect(bench.messages()).toContain('WON_AUCTION ann')
      ids.push(bench.published.map(({ id }) => id))
    }
    const [first = [], second = [], third = []] = ids
    expect(first.length).toBeGreaterThan(2)
    for (const id of first) expect(id).toMatch(/^0-/)
    const places = (some: readonly string[]) => some.map((id) => id.replace(/^t\d+-/, ''))
    expect([places(second), places(third)]).toEqual([first, first])
    expect(new Set(ids.flat()).size).toBe(3 * first.length)
  })

  test('PUBLISH6 without an epoch, or while the cluster is away, nothing is lost and nothing is acknowledged', async () => {
    bench = new Bench()
    await bench.cluster.propose(groupId, { type: 'enlist_server', serverId })
    await bench.buyer('ann', ['maps'])
    bench.publisher.start()
    await bench.create('lot', ['maps'])
    await bench.settle()
    expect(bench.published).toEqual([])
    bench.epoch = 99
    await bench.until(() => bench.published.length === 2)
    await bench.settle()
    expect(bench.outbox()).toBe(2)
    bench.cluster.failure = 'unavailable'
    bench.epoch = 1
    for (let round = 0; round < 50; round += 1) {
      await bench.settle()
      bench.clock.advance(100)
    }
    expect(bench.outbox()).toBe(2)
    bench.cluster.failure = undefined
    await bench.drain()
    expect(bench.messages()).toEqual(['MATCHING_AUCTIONS ann', 'NEW_AUCTION ann'])
  })

  test('PUBLISH6 all bidders beyond a page get the end, and the winner is not among the losers', async () => {
    bench = new Bench()
    await bench.register()
    await bench.create('lot', [])
    for (let at = 0; at < 600; at += 1) await bench.bid('lot', `bidder-${at}`, 10 + at)
    await bench.end('close_auction', 'lot')
    bench.publisher.start()
    await bench.drain()
    const ended = bench.published.filter(({ event }) => event.data.kind === 'END_OF_AUCTION')
    expect(new Set(ended.map(({ recipient }) => recipient)).size).toBe(599)
    expect(ended).toHaveLength(599)
    expect(ended.some(({ recipient }) => recipient === 'bidder-599')).toBe(false)
  })
})
