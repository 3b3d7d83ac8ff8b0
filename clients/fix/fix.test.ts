/** Tests the FIX gateway against a server: orders, reports, lost connections and misbehaving clients. */
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect as tlsConnect } from 'node:tls'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { createLogger } from '../../lib/runtime/logger.ts'
import { testIdentity } from '../../lib/wire/testing/tls.ts'
import { openMarket } from '../../server/testing/market.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { nodeTransport } from '../cli/index.ts'
import { Acceptor, type AcceptorOptions } from './acceptor.ts'
import { encodeMessage, type FixMessage, timestamp } from './message.ts'
import { tag, type } from './tags.ts'
import { FixClient, parseFields } from './testing/client.ts'

let house: TestHouse
let tokens: { readonly ann: string; readonly bob: string }
let folder: string
let acceptor: Acceptor
let market: string
const clients: FixClient[] = []

beforeAll(async () => {
  house = await TestHouse.open()
  tokens = { ann: await house.tokenFor('ann', 'bidder'), bob: await house.tokenFor('bob', 'bidder') }
  folder = await mkdtemp(join(tmpdir(), 'martillo-fix-'))
})
afterAll(async () => {
  await house.close()
  await rm(folder, { recursive: true, force: true })
})
beforeEach(async () => {
  market = (await openMarket(house)).replace(':gold', '')
  acceptor = await listen()
})
afterEach(async () => {
  for (const client of clients.splice(0)) client.close()
  await acceptor.close()
})

const listen = (more: Partial<AcceptorOptions> = {}): Promise<Acceptor> =>
  Acceptor.listen({
    host: '127.0.0.1',
    port: 0,
    connectionsMax: 100,
    clock: systemClock,
    transport: nodeTransport,
    logger: createLogger({ level: 'silent', role: 'fix' }),
    urls: [house.server.url],
    folder,
    ...more,
  })

function connect(who: 'ann' | 'bob' = 'ann', next = 1): FixClient {
  const client = new FixClient({ port: acceptor.port, market, token: tokens[who] }, next)
  clients.push(client)
  return client
}

async function trader(who: 'ann' | 'bob' = 'ann'): Promise<FixClient> {
  const client = connect(who)
  expect((await client.logOn()).type).toBe(type.logon)
  return client
}

const numberOf = (message: FixMessage): number => message.number(tag.msgSeqNum) ?? 0
const textOf = (message: FixMessage | undefined): string => message?.get(tag.text) ?? ''

describe('orders', () => {
  test('FIX2, FIX3 both sides of a trade get reports, and orders are changed and cancelled', async () => {
    const ann = await trader('ann')
    const bob = await trader('bob')
    ann.order(1, 'sell', 5, '10.50')
    await ann.until(() => ann.reports().length === 1, 'the first report')
    bob.order(1, 'buy', 2, '10.500000')
    await bob.until(() => bob.reports().length === 2, 'the trade')
    expect(bob.reports()).toEqual(['1 0 0 2 0', '1 F 2 0 2'])
    const about = [
      [tag.symbol, 'gold'],
      [tag.side, 2],
    ] as const
    ann.send(
      type.replaceRequest,
      [tag.clOrdId, 2],
      [tag.origClOrdId, 1],
      ...about,
      [tag.orderQty, 4],
      [tag.price, '10.40'],
    )
    // The replacement is still in flight, and this request already uses its ClOrdID.
    ann.send(type.cancelRequest, [tag.clOrdId, 3], [tag.origClOrdId, 2], ...about)
    await ann.until(() => ann.reports().length === 4, 'the end')
    expect(ann.reports()).toEqual(['1 0 0 5 0', '1 F 1 3 2', '2 5 1 2 2', '3 4 4 0 2'])
    const [, fill, , over] = ann.all(type.executionReport)
    expect([tag.lastPx, tag.lastQty, tag.avgPx, tag.lastLiquidityInd].map((one) => fill?.get(one))).toEqual([
      ...['10.50', '2', '10.500000', '1'],
    ])
    expect(over?.get(tag.origClOrdId)).toBe('2')
    ann.send(type.cancelRequest, [tag.clOrdId, 4], [tag.origClOrdId, 2], ...about)
    const refused = await ann.until(() => ann.all(type.orderCancelReject)[0], 'the refusal')
    expect([refused.get(tag.clOrdId), refused.get(tag.ordStatus), refused.get(tag.cxlRejReason)]).toEqual([
      '4',
      '4',
      '0',
    ])
  })

  test('FIX10 a request that comes too late shows how its order ended, also after a restart', async () => {
    const bob = await trader('bob')
    bob.order(1, 'buy', 5, '10.00')
    await bob.until(() => bob.reports().length === 1, 'the bid')
    const describeReject = (message: FixMessage): string =>
      [tag.clOrdId, tag.ordStatus, tag.cxlRejReason, tag.text].map((name) => message.get(name)).join(' ')

    const ann = await trader()
    ann.order('filled', 'sell', 5, '10.00')
    ann.sendText('35=F|11=crossed|41=filled|55=gold|54=2')
    const crossed = await ann.until(() => ann.all(type.orderCancelReject)[0], 'the reject')
    expect([describeReject(crossed), crossed.get(tag.orderId)]).toEqual([
      'crossed 2 0 Too late to cancel',
      ann.all(type.executionReport)[0]?.get(tag.orderId),
    ])
    expect(ann.got.at(-1)).toBe(crossed)

    ann.close()
    await acceptor.close()
    acceptor = await listen()
    const again = connect()
    await again.logOn([tag.resetSeqNumFlag, 'Y'])
    expect(describeReject(await again.ask('35=G|11=late|41=filled|55=gold|54=2|38=9|40=2|44=11'))).toBe(
      'late 2 0 Too late to replace',
    )
    await again.ask('35=H|11=filled|55=gold|54=2')
    expect(again.reports()).toEqual(['filled I 2 0 5'])
  })

  test("FIX10 a cancel request is answered, although a reset has skipped another session's events", async () => {
    const ann = await trader()
    const order = { bookId: `${market}:gold`, number: 1, side: 'sell', quantity: 1, price: 1_000 }
    await house.ask('/orders', { token: tokens.ann, body: order })
    // This reject waits until the gateway has seen that order.
    await ann.ask('35=F|11=early|41=77|55=gold|54=2')
    ann.next = 1
    await ann.logOn([tag.resetSeqNumFlag, 'Y'])
    ann.send(type.logout)
    await ann.until(() => ann.isClosed, 'the end')

    const again = connect('ann', ann.next)
    await again.logOn()
    expect((await again.ask('35=F|11=late|41=77|55=gold|54=2')).type).toBe(type.orderCancelReject)
  })

  test('FIX5 an order of a long burst starts to wait for the exchange only when its turn is near', async () => {
    const waiting = new Set<object>()
    let waitingMax = 0
    function setTimer(...[delayMs, act]: Parameters<typeof systemClock.setTimer>): () => void {
      const cancel = systemClock.setTimer(delayMs, act)
      if (delayMs === 15_000) waitingMax = Math.max(waitingMax, waiting.add(cancel).size)
      return () => {
        waiting.delete(cancel)
        cancel()
      }
    }
    await acceptor.close()
    acceptor = await listen({ clock: { ...systemClock, setTimer } })

    const bob = await trader('bob')
    for (let number = 1; number <= 500; number++) bob.order(number, 'buy', 1, '1.00')
    await bob.until(() => bob.reports().length === 500, 'the reports')
    expect(waitingMax).toBeGreaterThan(100)
    expect(waitingMax).toBeLessThan(210)
  })

  test("ORDER9 a program's requests leave a FIX trader's orders alone, unless its file is for session 0", async () => {
    const listSessions = async () =>
      (await house.call(tokens.ann, 'showOwnAccount', { market })).orders.map(({ session }) => session)
    const ann = await trader()
    ann.order(1, 'sell', 1, '10.00')
    await ann.until(() => ann.reports().length === 1, 'the report')
    await house.call(tokens.ann, 'cancelOrders', { body: { marketId: market, upTo: 1_000 } })
    expect(await listSessions()).toEqual([16])

    const names = { port: acceptor.port, market, token: tokens.ann, client: 'OLD' }
    const earlier = new FixClient(names)
    await earlier.logOn([tag.senderSubId, 0])
    const later = new FixClient(names, earlier.next)
    clients.push(earlier, later)
    await later.logOn()
    later.order(1, 'sell', 1, '10.00')
    await later.until(() => later.reports().length === 1, 'the report')
    expect(await listSessions()).toEqual([16, 0])
  })

  test('FIX2 faults of an order are said, and the session goes on', async () => {
    const ann = await trader()
    ann.order(5, 'buy', 1, '10.505')
    ann.order(6, 'buy', 1, '9.00', [tag.execInst, '6'])
    ann.order(6, 'buy', 1, '9.00')
    ann.order(7, 'buy', 2_000_000, '9.00')
    const longAgo = [
      [tag.timeInForce, 6],
      [tag.expireTime, '19700102-00:00:00'],
    ] as const
    ann.send(
      type.newOrder,
      ...([
        [tag.clOrdId, 9],
        [tag.symbol, 'gold'],
        [tag.side, 1],
        [tag.orderQty, 1],
        [tag.ordType, 2],
      ] as const),
      ...([[tag.price, '9'], ...longAgo] as const),
    )
    ann.send(type.newOrder, [tag.clOrdId, 8], [tag.symbol, 'lead'], [tag.side, 1])
    ann.send(type.newOrder, [tag.clOrdId, 'x9'], [tag.symbol, 'gold'], [tag.side, 1])
    ann.send('Z')
    const business = await ann.until(() => ann.all(type.businessReject)[0], 'the last refusal')
    expect(business.get(tag.refMsgType)).toBe('Z')
    await ann.until(() => ann.reports().length === 7, 'all reports')
    const reasons = ann
      .all(type.executionReport)
      .map((one) => `${one.get(tag.clOrdId)} ${one.get(tag.ordStatus)} ${one.get(tag.ordRejReason)}`)
    expect(reasons.toSorted()).toEqual([
      '5 8 99',
      '6 0 undefined',
      '6 8 6',
      '7 8 3',
      '8 8 1',
      '9 8 99',
      'x9 8 13',
    ])
    ann.send(type.massCancelRequest, [tag.clOrdId, 10], [tag.massCancelRequestType, 7])
    const report = await ann.until(() => ann.all(type.massCancelReport)[0], 'the report')
    expect(report.get(tag.totalAffectedOrders)).toBe('1')
  })

  test('FIX2 hundreds of orders at once keep their order, and questions are answered', async () => {
    const ann = await trader()
    for (let id = 1; id <= 350; id++) ann.order(id, 'buy', 1, `${(100 + (id % 50)) / 100}`)
    await ann.until(() => ann.reports().length === 350, 'all reports')
    expect(ann.reports()).toEqual(Array.from({ length: 350 }, (_, at) => `${at + 1} 0 0 1 0`))
    expect(ann.got.map(numberOf)).toEqual(Array.from({ length: 351 }, (_, at) => at + 1))
    ann.send(type.statusRequest, [tag.clOrdId, 7], [tag.symbol, 'gold'], [tag.side, 1])
    ann.send(type.massStatusRequest, [tag.massStatusReqId, 'all'], [tag.massStatusReqType, 7])
    await ann.until(() => ann.reports().length === 701, 'all answers')
    expect(ann.reports()[350]).toBe('7 I 0 1 0')
    expect(ann.all(type.executionReport).at(-1)?.get(tag.lastRptRequested)).toBe('Y')
  })
})

/** The fields of a message, written as `11=ORD-1|150=0`. */
const show = (message: FixMessage | undefined, ...tags: number[]): string =>
  tags.map((one) => `${one}=${message?.get(one)}`).join('|')
const buy = (id: string, terms = '38=10|40=2|44=9'): string => `35=D|11=${id}|55=gold|54=1|${terms}`
const openOrders = async (): Promise<unknown> =>
  (await house.ask(`/accounts/${market}`, { token: tokens.ann })).body['orders']

async function restartGateway(more: Partial<AcceptorOptions> = {}): Promise<void> {
  await acceptor.close()
  acceptor = await listen(more)
}

describe('ClOrdID', () => {
  test('FIX2 is returned as it was sent, and a numeric one is still the order number', async () => {
    const ann = await trader()
    for (const id of ['ORD-4', '00000003', 'a b=é', '4', '10', '0', '99999999999999999999'])
      expect(show(await ann.ask(buy(id, '38=5.0|40=2|44=9')), 11, 150, 38)).toBe(`11=${id}|150=0|38=5`)
    expect(await openOrders()).toMatchObject([1, 3, 4, 5, 10, 11, 12].map((number) => ({ number })))
    for (const id of ['ORD-4', '3', '4', '9'])
      expect(show(await ann.ask(buy(id)), 11, 150, 103)).toBe(`11=${id}|150=8|103=6`)
    expect(show(await ann.ask(buy('x'.repeat(129))), 150)).toBe('150=8')
    // Order number 1 belongs to ORD-4, and this client never used the ClOrdID 1.
    expect(show(await ann.ask('35=F|11=C-0|41=1|55=gold'), 35, 102)).toBe('35=9|102=1')
    expect(show(await ann.ask('35=F|11=C-1|41=00000003|55=gold'), 11, 41, 150)).toBe(
      '11=C-1|41=00000003|150=4',
    )
  })

  test('FIX2, FIX5 survives a restart and a reset, and a resent order is placed once', async () => {
    const ann = await trader()
    await ann.ask(buy('ORD-1'))
    expect(show(await ann.ask('35=G|11=ORD-2|41=ORD-1|55=gold|38=8|44=9'), 11, 41, 150)).toBe(
      '11=ORD-2|41=ORD-1|150=5',
    )
    expect(show(await ann.ask('35=G|11=ORD-3|41=ORD-2|55=gold|38=9000000|44=9'), 35, 11, 41)).toBe(
      '35=9|11=ORD-3|41=ORD-2',
    )
    await restartGateway()
    const again = connect()
    await again.logOn([tag.resetSeqNumFlag, 'Y'])
    again.sendText(buy('ORD-1').replace('|', '|97=Y|'))
    expect(show(await again.ask(buy('ORD-4')), 11, 150)).toBe('11=ORD-4|150=0')
    expect(await openOrders()).toMatchObject([{ number: 1, quantity: 8 }, { number: 4 }])
    expect(show(await again.ask('35=H|11=ORD-2|55=gold|54=1'), 11, 39)).toBe('11=ORD-2|39=0')
    expect(show(await again.ask('35=F|11=C-1|41=ORD-2|55=gold'), 11, 41, 150)).toBe('11=C-1|41=ORD-2|150=4')
  })

  test('FIX2 can be used again on a later day, unless its order is open', async () => {
    let aheadMs = 0
    await restartGateway({ clock: { ...systemClock, nowMs: () => Date.now() + aheadMs } })
    const ann = await trader()
    await ann.ask(buy('OPEN'))
    await ann.ask(buy('DONE'))
    await ann.ask('35=F|11=C-1|41=DONE|55=gold')
    aheadMs = 86_400_000
    ann.nowMs = () => Date.now() + aheadMs
    expect(show(await ann.ask(buy('OPEN')), 150, 103)).toBe('150=8|103=6')
    expect(show(await ann.ask(buy('DONE')), 11, 150)).toBe('11=DONE|150=0')
  })
})

describe('rejects', () => {
  test('FIX2 an order with an instruction that is not honoured does not reach the book', async () => {
    const ann = await trader()
    const limit = [
      '18=G',
      '18=6 G',
      '18=M',
      '110=10',
      '111=2',
      '111=0',
      '210=1',
      '211=1',
      '388=0',
      '152=90',
      '15=EUR',
      '100=XNYS',
      '99=8',
      '168=20400101-00:00:00',
      '126=20400101-00:00:00',
      '59=6|432=20400101',
      '59=2',
      '386=1|336=PRE-OPEN',
      '423=1',
      '63=3',
      '847=1',
    ]
    const others = ['40=1|44=9', '40=3|99=9|59=0', '40=P']
    for (const terms of [...limit.map((one) => `40=2|44=9|${one}`), ...others])
      expect(show(await ann.ask(buy('1', `38=10|${terms}`)), 150, 103, 54), terms).toBe('150=8|103=11|54=1')
    expect(show(await ann.ask(buy('1', '38=5.5|40=2|44=9')), 150, 103)).toBe('150=8|103=13')
    expect(await openOrders()).toEqual([])
    const execIds = ann.all(type.executionReport).map((one) => one.get(tag.execId))
    expect(new Set(execIds).size).toBe(execIds.length)
    const harmless = '1=DESK|21=1|15=USD|110=0|111=10|99=0|167=CS|58=hello|453=2|448=A|452=1|448=B|452=3'
    expect(show(await ann.ask(buy('1', `38=10|40=2|44=9|${harmless}`)), 150)).toBe('150=0')
  })

  test('FIX2 a replacement or mass cancel is rejected if a part of it would be ignored', async () => {
    const ann = await trader()
    await ann.ask(buy('1', '38=10|40=2|44=9|59=1'))
    const replace = '35=G|11=2|41=1|55=gold|38=5|44=9'
    for (const term of [
      '54=2',
      '40=1',
      '40=4',
      '59=0',
      '59=3',
      '18=6',
      '99=8',
      '111=1',
      '126=20400101-00:00:00',
    ])
      expect(show(await ann.ask(`${replace}|${term}`), 35, 39), term).toBe('35=9|39=0')
    for (const filter of ['54=5', '336=PRE-OPEN'])
      expect(show(await ann.ask(`35=q|11=M|530=7|${filter}`), 35, 531), filter).toBe('35=r|531=0')
    expect(await openOrders()).toMatchObject([{ quantity: 10 }])
    expect(show(await ann.ask(`${replace}|54=1|40=2|59=1`), 150)).toBe('150=5')
  })

  test('FIX2, FIX4 a rejected order has its own side, and is resent after a restart', async () => {
    const ann = await trader()
    await ann.ask(buy('1', '38=2000000|40=2|44=9'))
    await ann.ask(buy('ODD', '38=1|40=2|44=9.001'))
    await ann.ask('35=F|11=C-1|41=NEVER|55=gold')
    await ann.ask(buy('BAD', '38=ten'))
    const expected = [
      '34=2|11=1|54=1',
      '34=3|11=ODD|54=1',
      '34=4|11=C-1|54=undefined',
      '34=5|11=undefined|54=undefined',
    ]
    expect(ann.got.slice(1).map((one) => show(one, 34, 11, 54))).toEqual(expected)
    await restartGateway()
    const again = connect('ann', ann.next)
    await again.logOn()
    again.sendText('35=2|7=2|16=5')
    await again.until(() => again.got.length === 5, 'the resent messages')
    expect(again.got.slice(1).map((one) => show(one, 34, 11, 54))).toEqual(expected)
    again.sendText(buy('ODD', '38=1|40=2|44=9.001').replace('|', '|97=Y|'))
    expect(show(await again.ask(buy('NEXT')), 11)).toBe('11=NEXT')
  })

  test.each([
    ['38=1|38=9|40=2|44=9', '371=38|373=13'],
    ['38=1|40=2|44=9|5001=X', '371=5001|373=0'],
    ['38=1|40=2|44=9|112=X', '371=112|373=2'],
    ['38=1|40=2|44=9|21=4', '371=21|373=5'],
    ['38=1|40=2|44=9|167=BOO', '371=167|373=5'],
    ['38=1e1|40=2|44=9', '371=38|373=6'],
    ['38=1|40=2|44=9|453=1|452=1|448=A', '371=452|373=15'],
    ['38=1|40=2|44=9|453=1|448=A|448=B', '371=453|373=16'],
  ])('FIX6 the invalid order %s gets a Reject, and the session goes on', async (terms, reason) => {
    const ann = await trader()
    expect(show(await ann.ask(buy('1', terms)), 35, 371, 373)).toBe(`35=3|${reason}`)
    expect(show(await ann.ask(buy('1')), 150)).toBe('150=0')
  })

  test.each([
    ['another SenderCompID', '49=CLIENT', '49=CLIENX', ['3 9', '5 undefined']],
    ['another TargetCompID', '56=m', '56=x', ['3 9', '5 undefined']],
    ['an old SendingTime', /52=[^|]+/, `52=${timestamp(Date.now() - 3_600_000)}`, ['3 10', '5 undefined']],
    ['a future SendingTime', /52=[^|]+/, `52=${timestamp(Date.now() + 3_600_000)}`, ['3 10', '5 undefined']],
    ['no SendingTime', /52=[^|]+/, '', ['3 1', '5 undefined']],
    ['FIX.4.1', 'FIX.4.4', 'FIX.4.1', ['5 undefined']],
  ])('FIX6 an order with %s is not placed', async (_, from, to, expected) => {
    const ann = await trader()
    const header = `|49=CLIENT|56=${market}|34=2|52=${timestamp(Date.now())}|`
    const [[, version] = [], ...fields] = parseFields(
      `8=FIX.4.4|${buy('1').replace('|', header)}`.replace(from, to),
    )
    ann.socket.write(encodeMessage(fields, version))
    await ann.until(() => ann.got.length > 1, 'a response')
    ann.sendAs(3, type.logout)
    await ann.until(() => ann.isClosed, 'the close')
    expect(ann.got.slice(1).map((one) => `${one.type} ${one.get(tag.sessionRejectReason)}`)).toEqual(expected)
    expect(await openOrders()).toEqual([])
  })
})

describe('a Logout that the client would count', () => {
  async function refusedLogon(next: number, token = tokens.ann): Promise<readonly string[]> {
    const client = new FixClient({ port: acceptor.port, market, token }, next)
    client.sendText(`35=A|98=0|108=30|554=${token}`)
    await client.until(() => client.isClosed, 'the close')
    return client.got.map((one) => show(one, 35, 34))
  }

  test('FIX4 is not sent while the client may be missing a report', async () => {
    const ann = await trader('ann')
    const bob = await trader('bob')
    await ann.ask(buy('1'))
    await ann.ask('35=1|112=A')
    ann.close()
    await ann.until(() => acceptor.sessionCount === 1, 'the disconnect')
    expect(await refusedLogon(2)).toEqual(['35=5|34=4'])
    bob.order(1, 'sell', 1, '9')
    await bob.until(() => bob.reports().length === 2, 'the trade')
    expect(await refusedLogon(2)).toEqual([])
    expect(await refusedLogon(ann.next, 'nonsense')).toEqual([])
    const again = connect('ann', ann.next)
    expect(numberOf(await again.logOn())).toBe(6)
    await acceptor.close()
    await again.until(() => again.isClosed, 'the close')
    expect(again.all(type.logout)).toEqual([])
  })

  test('FIX1 asks for a reset if the file of a session that has traded is lost', async () => {
    const ann = await trader()
    await ann.ask(buy('1'))
    await restartGateway({ folder: join(folder, 'empty') })
    expect(textOf(await connect('ann', ann.next).logOn())).toContain('ResetSeqNumFlag=Y')
  })
})

test('FIX4 the gateway does not start with a session file of a newer version', async () => {
  const own = await mkdtemp(join(folder, 'newer-'))
  await writeFile(join(own, 'session.log'), 'format 3\n')
  await expect(listen({ folder: own })).rejects.toThrow(/has format 3/)
  expect(await readdir(own)).toEqual(['session.log'])
})

describe('numbers', () => {
  test('FIX4 a new gateway goes on with the numbers, and has what happened meanwhile', async () => {
    const ann = await trader('ann')
    const bob = await trader('bob')
    ann.order(1, 'sell', 9, '10')
    await ann.until(() => ann.reports().length === 1, 'the report')
    ann.send(type.testRequest, [tag.testReqId, 'a'])
    await ann.until(() => ann.all(type.heartbeat).length === 1, 'the answer')
    bob.order(1, 'buy', 1, '10')
    await ann.until(() => ann.reports().length === 2, 'the trade')
    const before = ann.got.map((one) => [numberOf(one), one.type])
    expect(before).toEqual([
      [1, 'A'],
      [2, '8'],
      [3, '0'],
      [4, '8'],
    ])
    ann.close()
    bob.order(2, 'buy', 2, '10')
    await bob.until(() => bob.reports().length === 4, 'the trade')
    await acceptor.close()
    const order = { bookId: `${market}:gold`, side: 'buy', quantity: 3, price: 1_000, number: 3 }
    expect((await house.ask('/orders', { token: tokens.bob, body: order })).status).toBe(200)
    acceptor = await listen()

    const again = connect('ann', ann.next)
    const logon = await again.logOn()
    // Both trades, and perhaps the logout of the session that was lost.
    expect([logon.type, numberOf(logon) >= 7]).toEqual([type.logon, true])
    again.send(type.resendRequest, [tag.beginSeqNo, 1], [tag.endSeqNo, 0])
    await again.until(() => again.all(type.executionReport).length === 4, 'all reports')
    expect(again.reports()).toEqual(['1 0 0 9 0', '1 F 1 8 1', '1 F 1 6 3', '1 F 1 3 6'])
    const reports = again.all(type.executionReport)
    expect(reports.map(numberOf).slice(0, 2)).toEqual([2, 4])
    expect(reports.every((one) => one.isSet(tag.possDupFlag))).toBe(true)
    await again.until(
      () => Number(again.got.at(-1)?.get(tag.newSeqNo)) === numberOf(logon) + 1,
      'the last gap',
    )
    // There must be no gap: each message's sequence number follows on from the previous message.
    let next = 1
    for (const one of again.got.slice(1)) {
      expect(numberOf(one)).toBe(next)
      next = one.number(tag.newSeqNo) ?? next + 1
    }
  })

  test('FIX5 what is sent again after a lost connection counts once', async () => {
    const ann = await trader()
    ann.order(1, 'buy', 1, '9')
    await ann.until(() => ann.reports().length === 1, 'the report')
    ann.close()
    const again = connect('ann', 4)
    await again.logOn()
    const asked = await again.until(() => again.all(type.resendRequest)[0], 'the question')
    expect([asked.get(tag.beginSeqNo), asked.get(tag.endSeqNo)]).toEqual(['3', '0'])
    again.next = 3
    again.order(1, 'buy', 1, '9', [tag.possDupFlag, 'Y'])
    again.send(type.sequenceReset, [tag.gapFillFlag, 'Y'], [tag.newSeqNo, 6], [tag.possDupFlag, 'Y'])
    again.next = 6
    again.order(2, 'buy', 1, '9')
    await again.until(() => again.reports().includes('2 0 0 1 0'), 'the report')
    const { body } = await house.ask(`/accounts/${market}`, { token: tokens.ann })
    expect(body['orders']).toHaveLength(2)
  })

  test('FIX5, FIX6 numbers that are too low end a session, and a reset begins anew', async () => {
    const ann = await trader()
    ann.order(1, 'buy', 1, '9')
    await ann.until(() => ann.reports().length === 1, 'the report')
    ann.sendAs(1, type.heartbeat)
    const over = await ann.until(() => ann.all(type.logout)[0], 'the end')
    expect(textOf(over)).toBe('MsgSeqNum too low, expecting 3 but received 1')
    await ann.until(() => ann.isClosed, 'the close')
    expect(textOf(await connect().logOn())).toBe('MsgSeqNum too low, expecting 3 but received 1')
    const reset = connect()
    const logon = await reset.logOn([tag.resetSeqNumFlag, 'Y'])
    expect([logon.type, numberOf(logon), logon.get(tag.resetSeqNumFlag)]).toEqual([type.logon, 1, 'Y'])
    reset.send(type.cancelRequest, [tag.clOrdId, 2], [tag.origClOrdId, 1], [tag.symbol, 'gold'])
    await reset.until(() => reset.reports().includes('2 4 4 0 0'), 'the cancellation')
    reset.sendAs(99, type.sequenceReset, [tag.newSeqNo, 50])
    reset.next = 50
    reset.send(type.testRequest, [tag.testReqId, 'b'])
    expect((await reset.until(() => reset.all(type.heartbeat)[0], 'the answer')).get(tag.testReqId)).toBe('b')
    reset.send(type.sequenceReset, [tag.newSeqNo, 2])
    expect(textOf(await reset.until(() => reset.all(type.reject)[0], 'the refusal'))).toContain('51 or more')
  })

  test('FIX6 a message with a wrong checksum does not count, and is asked for again', async () => {
    const ann = await trader()
    const bytes = ann.bytesOf(2, type.testRequest, [tag.testReqId, 'lost'])
    bytes[bytes.length - 2] = bytes[bytes.length - 2] === 0x30 ? 0x31 : 0x30
    ann.socket.write(bytes)
    ann.sendAs(3, type.testRequest, [tag.testReqId, 'late'])
    const asked = await ann.until(() => ann.all(type.resendRequest)[0], 'the question')
    expect(asked.get(tag.beginSeqNo)).toBe('2')
    ann.sendAs(2, type.testRequest, [tag.testReqId, 'lost'], [tag.possDupFlag, 'Y'])
    ann.sendAs(3, type.testRequest, [tag.testReqId, 'late'], [tag.possDupFlag, 'Y'])
    await ann.until(() => ann.all(type.heartbeat).length === 2, 'both answers')
    expect(ann.all(type.heartbeat).map((one) => one.get(tag.testReqId))).toEqual(['lost', 'late'])
  })
})

describe('connections', () => {
  test('FIX1 a logon needs a token of the house, and a market', async () => {
    const refusal = async (names: Partial<ConstructorParameters<typeof FixClient>[0]>): Promise<string> => {
      const client = new FixClient({ port: acceptor.port, market, token: tokens.ann, ...names })
      clients.push(client)
      const answer = await client.logOn()
      expect(answer.type).toBe(type.logout)
      await client.until(() => client.isClosed, 'the close')
      return textOf(answer)
    }
    expect(await refusal({ token: 'nonsense' })).toContain('token')
    expect(await refusal({ market: 'none' })).toContain('no account')
    const stranger = connect()
    stranger.order(1, 'buy', 1, '9')
    await stranger.until(() => stranger.isClosed, 'the close')
    expect(stranger.got).toEqual([])
    const browser = connect()
    browser.socket.write('GET / HTTP/1.1\r\n\r\n')
    await browser.until(() => browser.isClosed, 'the close')
  })

  test('FIX1 a session ends with its token, and where a book is new to it', async () => {
    const marketId = market
    const act = async (path: string, body: object): Promise<Record<string, unknown>> => {
      const answer = await house.ask(path, { token: house.operatorToken, body })
      expect(answer.status, answer.text).toBeLessThan(300)
      return answer.body
    }
    await act('/accounts', { marketId, subject: 'cem' })
    await act('/transfers', {
      id: `${marketId}-cem`,
      marketId,
      subject: 'cem',
      asset: 'USD',
      amount: 1_000,
      direction: 'deposit',
    })
    const token = await house.tokenFor('cem', 'bidder')
    const cem = new FixClient({ port: acceptor.port, market, token })
    clients.push(cem)
    await cem.logOn()
    const bookId = `${marketId}:silver`
    await act('/books', { id: bookId, base: 'SILVER', quote: 'USD' })
    await act(`/books/${bookId}/phase`, { phase: 'continuous' })
    const order = { bookId, session: 16, number: 1, side: 'buy', quantity: 1, price: 500 }
    expect((await house.ask('/orders', { token, body: order })).status).toBe(200)
    const [over] = await cem.until(() => cem.all(type.logout).length === 1 && cem.all(type.logout), 'the end')
    expect(textOf(over)).toBe('The market has a new book. Log on again')
    const again = new FixClient({ port: acceptor.port, market, token }, cem.next)
    clients.push(again)
    await again.logOn()
    again.send(type.resendRequest, [tag.beginSeqNo, 2], [tag.endSeqNo, 0])
    await again.until(() => again.reports().includes('1 0 0 1 0'), 'the report')
    await act('/tokens/revoke', { subject: 'cem' })
    expect(textOf(await again.until(() => again.all(type.logout)[0], 'the end'))).toContain('token')
  })

  test('FIX1 a new logon ends the session before it', async () => {
    const first = await trader()
    const second = connect('ann', first.next)
    expect((await second.logOn()).type).toBe(type.logon)
    expect(textOf(await first.until(() => first.all(type.logout)[0], 'the end'))).toBe(
      'A new logon has replaced this connection',
    )
    second.send(type.logout)
    await second.until(() => second.isClosed, 'the close')
    expect(acceptor.sessionCount).toBe(0)
  })

  test('FIX7 who says nothing is asked, and then cut off', async () => {
    const silent = connect()
    silent.send(type.logon, [tag.encryptMethod, 0], [tag.heartBtInt, 1], [tag.password, tokens.ann])
    await silent.until(() => silent.isClosed, 'the close')
    expect(silent.got[0]?.type).toBe(type.logon)
    expect(silent.all(type.testRequest)).toHaveLength(1)
  })

  test('FIX7 a client that only sends heartbeats gets heartbeats', async () => {
    const idle = connect()
    idle.send(type.logon, [tag.encryptMethod, 0], [tag.heartBtInt, 1], [tag.password, tokens.ann])
    const beats = setInterval(() => idle.send(type.heartbeat), 200)
    try {
      await idle.until(() => idle.all(type.heartbeat)[0], 'a heartbeat')
    } finally {
      clearInterval(beats)
    }
  })

  test('FIX1 with a certificate nothing but TLS is spoken', async () => {
    const { ca, cert, key } = testIdentity('node')
    const secured = await listen({ tls: { cert, key } })
    const { port } = secured
    const names = { port, market, token: tokens.ann }
    const plain = new FixClient(names)
    const safe = new FixClient(names, 1, tlsConnect({ host: '127.0.0.1', port, ca }))
    clients.push(plain, safe)
    expect((await safe.logOn()).type).toBe(type.logon)
    plain.send(type.logon, [tag.heartBtInt, 30], [tag.password, tokens.ann])
    await plain.until(() => plain.isClosed, 'the close')
    expect(plain.got).toEqual([])
    await secured.close()
    await safe.until(() => safe.isClosed, 'the end of the gateway')
  })

  test('FIX8 a message that is too large ends the session, before it has come', async () => {
    const ann = await trader()
    ann.socket.write(Buffer.from('8=FIX.4.4\u00019=999999999\u000135=D\u0001'))
    expect(textOf(await ann.until(() => ann.all(type.logout)[0], 'the end'))).toBe('The message is too large')
  })

  test('FIX8 a client that does not read is cut off, and gets all of it later', async () => {
    const ann = await trader()
    ann.order(1, 'buy', 1, '9')
    await ann.until(() => ann.reports().length === 1, 'the report')
    ann.socket.pause()
    const resend = ann.bytesOf(0, type.testRequest, [tag.testReqId, 'x'.repeat(8_000)])
    expect(resend.length).toBeGreaterThan(8_000)
    for (let at = 0; at < 3_000 && !ann.isClosed; at++) {
      ann.send(type.testRequest, [tag.testReqId, 'x'.repeat(8_000)])
      if (at % 100 === 0) await new Promise((resolve) => setImmediate(resolve))
    }
    await ann.until(() => acceptor.sessionCount === 0, 'the end of the session')
    const again = connect('ann', 100_000)
    const logon = await again.logOn()
    expect(logon.type).toBe(type.logon)
    again.send(type.resendRequest, [tag.beginSeqNo, 2], [tag.endSeqNo, 2])
    await again.until(() => again.reports().includes('1 0 0 1 0'), 'the report')
  })
})

test('FIX9 market data: a snapshot, then what changes', async () => {
  const ann = await trader('ann')
  const bob = await trader('bob')
  ann.order(1, 'sell', 5, '10')
  await ann.until(() => ann.reports().length === 1, 'the report')
  const ask = (kind: number, id: string): void =>
    bob.send(
      type.marketDataRequest,
      ...([
        [tag.mdReqId, id],
        [tag.subscriptionRequestType, kind],
        [tag.marketDepth, 0],
      ] as const),
      ...([
        [267, 3],
        [tag.mdEntryType, 0],
        [tag.mdEntryType, 1],
        [tag.mdEntryType, 2],
      ] as const),
      ...([
        [tag.noRelatedSym, 1],
        [tag.symbol, 'gold'],
      ] as const),
    )
  ask(0, 'once')
  const [once] = await bob.until(
    () => bob.all(type.marketDataSnapshot).length === 1 && bob.all(type.marketDataSnapshot),
    'the snapshot',
  )
  expect([once?.all(tag.mdEntryPx), once?.all(tag.mdEntrySize)]).toEqual([['10.00'], ['5']])
  ask(1, 'all')
  await bob.until(() => bob.all(type.marketDataSnapshot).length === 2, 'the second snapshot')
  ann.order(2, 'sell', 1, '11')
  await bob.until(() => bob.all(type.marketDataChange).length === 1, 'the first change')
  bob.order(1, 'buy', 5, '10')
  const change = await bob.until(
    () => bob.all(type.marketDataChange).find((one) => one.all(tag.mdEntryType).includes('2')),
    'the trade',
  )
  expect([change.all(tag.mdUpdateAction), change.all(tag.mdEntryType)]).toEqual([
    ['2', '0'],
    ['1', '2'],
  ])
  bob.send(
    type.marketDataRequest,
    [tag.mdReqId, 'bad'],
    [tag.subscriptionRequestType, 1],
    [tag.symbol, 'lead'],
  )
  expect((await bob.until(() => bob.all(type.marketDataReject)[0], 'the refusal')).get(tag.mdReqId)).toBe(
    'bad',
  )
})
