/**
 * Runs the FIX 4.4 server cases of QuickFIX's acceptance suite, from ../shared/fix-sessions, against the gateway.
 *
 * The reference server echoes orders, so an ExecutionReport with the same sequence number and ClOrdID stands for an echo. The
 * gateway's clock is manual: heartbeats come only in the cases that wait for them, and those cases take no real time.
 */
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { nodeTransport } from '../../clients/cli/index.ts'
import { Acceptor } from '../../clients/fix/acceptor.ts'
import { type FixMessage, timestamp } from '../../clients/fix/message.ts'
import { tag, type } from '../../clients/fix/tags.ts'
import { FixClient, parseFields } from '../../clients/fix/testing/client.ts'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { createLogger } from '../../lib/runtime/logger.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { removeFolder, sharedFile, temporaryFolder } from '../support/processes.ts'

const soh = '\u0001'
const casesFolder = sharedFile('fix-sessions')
const cases =
  casesFolder === undefined ? [] : readdirSync(casesFolder).filter((name) => name.endsWith('.def'))
const folder = temporaryFolder()
let house: TestHouse
let token: string

/** The exceptions in docs/guides/fix.md: the type of the message that the gateway sends where the case expects only a disconnect. */
const exceptions: Readonly<Record<string, string>> = {
  '1c_InvalidSenderCompID.def': type.logon,
  '1c_InvalidTargetCompID.def': type.logout,
}

beforeAll(async () => {
  if (cases.length === 0) return
  house = await TestHouse.open()
  token = await house.tokenFor('ann', 'bidder')
  await house.ask('/markets', { token: house.operatorToken, body: { id: 'ISLD', feesTo: 'house' } })
  await house.ask('/accounts', { token: house.operatorToken, body: { marketId: 'ISLD', subject: 'ann' } })
})
afterAll(async () => {
  if (cases.length > 0) await house.close()
  removeFolder(folder)
})

/** Fills in times and the password, and BodyLength and CheckSum unless the line has its own. */
function complete(line: string, nowMs: number): Buffer {
  const password = line.includes(`${soh}35=A${soh}`) ? `554=${token}${soh}` : ''
  const timed = line.replaceAll(/<TIME([+-]\d+)?>/g, (_, seconds = 0) =>
    timestamp(nowMs + Number(seconds) * 1_000),
  )
  const trailerAt = timed.includes(`${soh}10=`) ? timed.lastIndexOf(`${soh}10=`) + 1 : timed.length
  let text = timed.slice(0, trailerAt) + password
  const bodyAt = text.indexOf(soh, text.indexOf('8=FIX')) + 1
  if (!text.includes(`${soh}9=`))
    text = `${text.slice(0, bodyAt)}9=${text.length - bodyAt}${soh}${text.slice(bodyAt)}`
  const sum = Buffer.from(text, 'latin1').reduce((total, byte) => total + byte, 0) % 256
  return Buffer.from(text + (timed.slice(trailerAt) || `10=${String(sum).padStart(3, '0')}${soh}`), 'latin1')
}

function compare(message: FixMessage, line: string): void {
  const expected = new Map(parseFields(line, soh))
  const actual = new Map(message.fields)
  const isEcho = expected.get(tag.msgType) === type.newOrder
  if (isEcho) expected.set(tag.msgType, type.executionReport)
  // Framing, times and free text differ between any two servers.
  const ignored: number[] = [8, 9, 10, tag.sendingTime, tag.origSendingTime, tag.text]
  const tags = isEcho
    ? [tag.msgType, tag.msgSeqNum, tag.possDupFlag, tag.clOrdId]
    : [...new Set([...expected.keys(), ...actual.keys()])].filter((one) => !ignored.includes(one))
  const show = (fields: ReadonlyMap<number, string>): string =>
    tags.map((one) => `${one}=${fields.get(one)}`).join('|')
  expect(show(actual)).toBe(show(expected))
  expect(actual.has(tag.origSendingTime)).toBe(expected.has(tag.origSendingTime))
}

async function runCase(name: string): Promise<void> {
  const clock = new ManualClock(Date.now())
  const waitsForTimers = /^(4a|6)_/.test(name)
  const connections = new Map<string, { readonly client: FixClient; read: number }>()
  let acceptor: Acceptor | undefined

  async function stop(): Promise<void> {
    for (const { client } of connections.values()) client.close()
    await acceptor?.close()
  }

  async function connect(id: string): Promise<void> {
    // The reference server forgets its sequence numbers when a session disconnects.
    if (acceptor === undefined || [...connections.values()].every(({ client }) => client.isClosed)) {
      await stop()
      acceptor = await Acceptor.listen({
        host: '127.0.0.1',
        port: 0,
        connectionsMax: 10,
        clock,
        transport: nodeTransport,
        logger: createLogger({ level: 'silent', role: 'fix' }),
        urls: [house.server.url],
        folder: mkdtempSync(join(folder, 'gateway-')),
      })
    }
    const client = new FixClient({ port: acceptor.port, market: 'ISLD', token })
    client.socket.setNoDelay(true)
    connections.set(id, { client, read: 0 })
  }

  /** Resolves with the next message, or with `undefined` at a disconnect. */
  async function receive(connection: {
    readonly client: FixClient
    read: number
  }): Promise<FixMessage | undefined> {
    const { client, read } = connection
    const hasNews = (): boolean => client.got.length > read || client.isClosed
    for (let step = 0; waitsForTimers && read > 0 && step < 300; step++) {
      // Both ends are in this process, so a few iterations deliver everything that was written.
      for (let count = 0; count < 10; count++) await nextIteration()
      if (hasNews()) break
      clock.advance(100)
    }
    await client.until(hasNews, 'a message or a disconnect')
    return client.got[connection.read++]
  }

  try {
    for (const line of readFileSync(join(casesFolder ?? '', name), 'latin1').split(/\r?\n/)) {
      const [, action, id = '1', rest = ''] = /^([iIeE])(?:(\d),)?(.*)$/s.exec(line) ?? []
      const connection = connections.get(id)
      if (action === undefined) continue
      if (rest.startsWith('CONNECT')) await connect(id)
      else if (connection === undefined) throw new Error(`No connection for ${line}`)
      else if (action === 'i') connection.client.close()
      else if (action === 'I') connection.client.socket.write(complete(rest, clock.nowMs()))
      else if (action === 'e') expect((await receive(connection))?.type).toBe(exceptions[name])
      else compare((await receive(connection)) ?? expect.fail(`Disconnected before ${rest}`), rest)
    }
    expect([...connections.values()].flatMap(({ client }) => client.faults)).toEqual([])
  } finally {
    await stop()
  }
}

if (casesFolder === undefined) test.skip('left out: ../shared/fix-sessions is not there')
else test.each(cases)('FIX6, FIX7 the QuickFIX session case %s', runCase)
