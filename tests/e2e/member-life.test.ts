/**
 * The life of a cluster of members, as its operator sees it: a single server of release 0.6.0 grows to three, loses a
 * machine, loses power, refuses a removed machine and a copy, and shrinks to one again. Each test continues the one before.
 */
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { placeBid, readMetric, registerBidder } from '../support/backups.ts'
import { unpackScene } from '../support/kept-scenes.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type Machine, Members, untilSafe } from '../support/members.ts'
import { beside, call, freePort, martillo, succeeded, until } from '../support/processes.ts'

const members = new Members({ MARTILLO_GROUP_COUNT: '2' })
let first: Machine
let second: Machine
let third: Machine
let fourth: Machine
let mail: MailServer
let operator: string
let bidders: readonly string[]
let auctionId: string
let soldLotId: string
let bidCount = 0
const receiptFile = join(members.folder, 'bid.tlog-proof')

/** Two bidders take turns. A bid that a failover interrupts is repeated under its key. */
async function bid({ url }: Pick<Machine, 'url'>): Promise<void> {
  const body = { auctionId, amount: 1_000 + 10_000 * bidCount, kind: 'exact' }
  const request = { token: bidders[bidCount % 2] as string, body, key: `bid-${bidCount}` }
  let status = 0
  await until('the bid is judged', async () => {
    status = (await call(url, 'POST', '/bids', request)).status
    return status !== 503
  })
  expect(status).toBe(201)
  bidCount++
}

const readLot = async ({ url }: Machine, id = auctionId) => (await call(url, 'GET', `/auctions/${id}`)).body
const readFile = ({ dataDir }: Machine, name: string): string => readFileSync(join(dataDir, name), 'utf8')
const readKeys = (machine: Machine): string[] => JSON.parse(readFile(machine, 'member.json')).keys

async function createLot(url: string, durationMs: number): Promise<string> {
  const body = { title: 'A clock', openingBid: 1_000, durationMs }
  return (await call(url, 'POST', '/auctions', { token: operator, body })).body['id'] as string
}

async function verifyReceipt(machine: Machine): Promise<number | null> {
  const keyFile = join(members.folder, 'house.keys')
  writeFileSync(keyFile, succeeded(await martillo(['ledger', 'keys', '--url', machine.url])).stdout)
  return (await martillo(['verify', receiptFile, '--key', keyFile])).code
}

beforeAll(async () => {
  mail = await startMailServer()
  first = await members.create()
  // That release has sold a lot with two groups, and given its bidder a receipt.
  const { dataDir, facts } = unpackScene('0.6.0', 'single-server', join(members.folder, 'scene'))
  cpSync(dataDir, first.dataDir, { recursive: true })
  writeFileSync(receiptFile, facts.receipt)
  soldLotId = facts.auctionId
})

afterAll(async () => {
  await members.close()
  await mail.close()
})

test('MEMBERS2: a server of a release without members grows to three while bidding goes on, and the second waits for the third', async () => {
  await first.start()
  expect(readdirSync(join(first.dataDir, 'before-upgrade'))).toContainEqual(
    expect.stringContaining('-features.'),
  )
  expect(await readLot(first, soldLotId)).toMatchObject({ status: 'sold', bidCount: 1 })
  operator = readFile(first, 'operator.token').trim()
  bidders = [await registerBidder(first.url), await registerBidder(first.url)]
  auctionId = await createLot(first.url, 3_600_000)

  let isGrowing = true
  const bidding = beside(
    until('the cluster has grown', async () => {
      await bid(first)
      return !isGrowing
    }),
  )

  const printed = succeeded(await first.run('member', 'invite')).stdout
  const [, invitation = ''] = /martillo start --member-address HOST:\d+ --join (\S+)/.exec(printed) ?? []
  second = await members.create()
  await second.start({ args: ['--join', invitation] })
  const invited = await second.invite()
  third = await members.create()
  expect(await first.list()).toMatchObject({ canLose: 0, members: [{ votes: true }, { votes: false }] })

  await third.start({ args: ['--join', invited] })
  await untilSafe(first)
  isGrowing = false
  await bidding.done

  expect(await readLot(third)).toMatchObject({ bidCount })
  expect(succeeded(await third.run('member', 'list')).stdout).toContain(
    'Bidding goes on if any one member fails.',
  )
  expect(await readMetric(third.url, 'martillo_state_ready_ratio')).toBe(1)
  const view = await third.ask('GET', '/house/servers')
  expect(view.body['cluster']).toMatchObject({
    nodes: [first, second, third].map(({ address }) => ({ address })),
  })
})

test('MEMBERS4: settings that are saved on one member are used by all, and no data file has them in the clear', async () => {
  const port = Number(new URL(mail.url).port)
  const password = 'correct horse battery staple'
  const settings = { host: '127.0.0.1', port, user: 'house', password, from: 'sales@example.org' }
  expect(
    (await second.ask('POST', '/house/setup/mail', { ...settings, testTo: 'a@example.org' })).status,
  ).toBe(200)

  for (const machine of [first, second, third]) {
    await until(
      async () => (await machine.ask('GET', '/house/setup')).body['mail']?.['user' as never] === 'house',
    )
    await until(() => existsSync(join(machine.dataDir, 'office-settings.json')))
    expect(readFile(machine, 'webhook.key')).toBe(readFile(first, 'webhook.key'))
  }

  const state = join(third.dataDir, 'state')
  const files = readdirSync(state, { recursive: true, withFileTypes: true }).filter((one) => one.isFile())
  const stored = Buffer.concat(files.map(({ name, parentPath }) => readFileSync(join(parentPath, name))))
  expect(stored.includes('A clock')).toBe(true)
  for (const secret of [password, readFile(first, 'jwt.secret').trim(), ...readKeys(first)])
    expect(stored.includes(secret)).toBe(false)
})

test('MEMBERS6: a copy of a running member is refused, with or without a member address', async () => {
  const copy = await members.create()
  cpSync(second.dataDir, copy.dataDir, { recursive: true, filter: (path) => !/lock/.test(path) })
  expect(await copy.tryStart()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is already running at'),
  })

  copy.address = undefined
  expect(await copy.tryStart()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--member-address'),
  })
  expect((await first.list()).members[1]).toMatchObject({ address: second.address, state: 'up' })
})

test('MEMBERS9: tokens and old receipts outlive the first machine, and a removal that would lose the majority is refused', async () => {
  await first.stop('SIGKILL')
  await bid(second)
  await bid(third)
  expect((await call(third.url, 'GET', '/members', { token: operator })).body).toMatchObject({ canLose: 0 })
  expect(await verifyReceipt(third)).toBe(0)

  const refused = await second.run('member', 'remove', 'member-3')
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('bring back member-1 first') })
  expect((await second.ask('DELETE', '/members/member-9')).status).toBe(404)
  expect((await second.list()).members).toHaveLength(3)
})

test('MEMBERS6: a dead machine is replaced, the key changes, and the removed machine is refused', async () => {
  const [oldKey] = readKeys(second)
  const invitation = await second.invite()
  succeeded(await third.run('member', 'remove', 'member-1'))
  await until('the key has changed', () =>
    [second, third].every((one) => !readKeys(one).includes(oldKey as string)),
  )

  fourth = await members.create()
  await fourth.start({ args: ['--join', invitation] })
  await untilSafe(second)
  expect((await fourth.list()).members.map(({ name }) => name)).toEqual(['member-2', 'member-3', 'member-4'])

  const removed = { code: 1, stderr: expect.stringContaining('member-1 was removed') }
  expect(await first.tryStart()).toMatchObject(removed)
  first.address = undefined
  expect(await first.tryStart()).toMatchObject(removed)

  // A later start ignores the used invitation, and one member at a time can be restarted, as for an upgrade.
  expect(await fourth.stop()).toMatchObject({ code: 0 })
  await bid(second)
  await fourth.start({ args: ['--join', invitation] })
  await untilSafe(second)
})

test('MEMBERS4: a token key that is changed on one member reaches the others', async () => {
  succeeded(await martillo(['change-token-secret', '--data', third.dataDir]))
  const changed = readFile(third, 'jwt.secret')
  await until(() => [second, fourth].every((one) => readFile(one, 'jwt.secret') === changed))
  await bid(fourth)
})

test('MEMBERS1, MEMBERS5: after a power failure two members come back in any order, one at a new address', async () => {
  await Promise.all([second, third, fourth].map((machine) => machine.stop('SIGKILL')))
  third.address = `127.0.0.1:${await freePort()}`
  await third.start()
  expect(succeeded(await third.run('member', 'list')).stdout).toContain(
    'a majority of the members is missing',
  )

  await second.start()
  await bid(third)
  expect(await readLot(second)).toMatchObject({ bidCount })

  await fourth.start()
  await untilSafe(fourth)
  expect((await fourth.list()).members[1]).toMatchObject({ name: 'member-3', address: third.address })
})

test('MEMBERS20: a leader without the backup destination that another member has is reported as failing, not as off', async () => {
  const readBackup = async () => Object((await second.ask('GET', '/house/backup')).body['continuous'])
  // The others would inherit the destination only at their next start.
  await fourth.stop()
  await fourth.start({ env: { MARTILLO_BACKUP_TO: join(members.folder, 'backup') } })
  await expect.poll(async () => (await readBackup()).state).toMatch(/good|failing/)

  await fourth.stop()
  await expect
    .poll(readBackup)
    .toMatchObject({ state: 'failing', problem: expect.stringContaining('leads, but has no destination') })

  await fourth.start()
  await untilSafe(fourth)
})

test('MEMBERS8: the cluster shrinks to one machine, which runs as a single server with everything', async () => {
  succeeded(await second.run('member', 'remove', 'member-2'))
  await until('the removed member has stopped', () => second.house.process.exitCode !== null)
  expect(await second.stop()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('member-2 was removed'),
  })
  succeeded(await third.run('member', 'remove', 'member-4'))
  await third.stop()

  third.address = undefined
  await third.start()
  await placeBid(third.url, bidders[bidCount % 2] as string, auctionId, 1_000 + 10_000 * bidCount)
  expect(await readLot(third)).toMatchObject({ bidCount: bidCount + 1 })
  expect(await third.list()).toMatchObject({ isMember: false })
  expect((await third.ask('GET', '/house/setup')).body).toMatchObject({ mail: { user: 'house' } })
  expect(await verifyReceipt(third)).toBe(0)

  const lot = await createLot(third.url, 1_000)
  await until('a lot closes', async () => (await readLot(third, lot))['status'] === 'passed')
})
