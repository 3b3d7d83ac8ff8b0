/** Starts and joins that go wrong, and the loss of a majority. Each refusal says what to do, and changes nothing. */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { parseInvitation } from '../../deployment/members/invitation.ts'
import { joinCluster } from '../../deployment/members/join.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import { hasPostgres, testPostgres } from '../../services/after-sale/testing/postgres.ts'
import { sellToHighestBidder } from '../support/competing-bids.ts'
import { type Machine, Members, type StartOptions, untilSafe } from '../support/members.ts'
import { call, freePort, martillo, succeeded, until } from '../support/processes.ts'
import { currentBuild, unpackBuild, withFeature } from '../support/releases.ts'

let members: Members
afterEach(() => members.close())

async function expectRefusal(machine: Machine, options: StartOptions, text: string): Promise<void> {
  const { code, stderr } = await machine.tryStart(options)
  expect(stderr).toContain(text)
  expect(code).not.toBe(0)
}

const hasData = ({ dataDir }: Machine): boolean =>
  ['state', 'member.json', 'jwt.secret'].some((name) => existsSync(join(dataDir, name)))

test('MEMBERS7: bad input is refused with its reason, and spends no invitation', async () => {
  members = new Members()
  const first = await members.found()
  const guest = await members.create()
  const invitation = await first.invite()
  const args = ['--join', invitation]
  const brief = (await first.ask('POST', '/members/invitations', { ttlSeconds: 1 })).body

  await expectRefusal(guest, { args: ['--join', invitation.replace(/.{9}$/, 'x'.repeat(9))] }, 'mistyped')
  await expectRefusal(guest, { args: [...args, '--after-sale'] }, 'embedded PostgreSQL')
  const otherKey = { MARTILLO_JWT_SECRET: randomBytes(32).toString('base64url') }
  await expectRefusal(
    guest,
    { args, env: otherKey },
    "MARTILLO_JWT_SECRET on this machine is not the cluster's",
  )
  await until(() => Date.now() > (brief['expiresAt'] as number))
  await expectRefusal(guest, { args: ['--join', brief['invitation'] as string] }, 'has expired')
  expect(hasData(guest)).toBe(false)

  const single = await members.create()
  const { address } = single
  single.address = undefined
  await single.start()
  const advice = (await single.run('member', 'invite')).stderr
  expect(advice).toContain('restart it with `martillo start --member-address HOST:PORT`')
  await single.stop()
  single.address = address
  await expectRefusal(single, { args }, 'holds the data of another server')
  expect(existsSync(join(single.dataDir, 'member.json'))).toBe(false)
  expect((await first.list()).members).toHaveLength(1)

  await guest.start({ args })
  await expectRefusal(await members.create(), { args }, 'already used, by member-2')

  await guest.stop()
  rmSync(join(guest.dataDir, 'state'), { recursive: true })
  await expectRefusal(guest, {}, 'its data is gone')

  rmSync(guest.dataDir, { recursive: true })
  await expectRefusal(guest, {}, `a running cluster expects member-2 at ${guest.address}`)
  expect(hasData(guest)).toBe(false)
})

test('MEMBERS2: a join that was interrupted can be repeated, even with an emptied folder', async () => {
  members = new Members()
  const first = await members.found()
  const guest = await members.create()
  const invitation = await first.invite()
  const { address = '', dataDir } = guest
  await joinCluster({
    dataDir,
    address,
    invitation: parseInvitation(invitation),
    fixedKeys: {},
    clock: systemClock,
  })
  // A greeting may have met the listener of the join, and then the list changes only with the next greeting.
  await expect
    .poll(async () => (await first.list()).members[1])
    .toMatchObject({ name: 'member-2', state: 'down' })

  rmSync(dataDir, { recursive: true })
  await guest.start({ args: ['--join', invitation] })
  await until(async () => (await first.list()).members[1]?.state === 'up')
  expect((await first.list()).members).toHaveLength(2)
})

test('MEMBERS5, MEMBERS8: all members move; then the last survivor goes on, closes their lots, and refuses them', async () => {
  members = new Members()
  const [first, second, third] = await members.startThree()
  const recover = (...more: string[]) => martillo(['member', 'recover', '--data', third.dataDir, ...more])
  expect((await recover('--accept-loss')).stderr).toContain('still responded')

  await Promise.all([first, second, third].map((machine) => machine.stop('SIGKILL')))
  for (const machine of [first, second, third]) machine.address = `127.0.0.1:${await freePort()}`
  await first.start()
  expect((await first.run('member', 'list')).stdout).toContain('--find-members')
  for (const machine of [second, third])
    await machine.start({ args: ['--find-members', first.address as string] })
  await until('all are up', async () => (await third.list()).canLose === 1)

  const terms = { title: 'A clock', openingBid: 100, durationMs: 3_600_000 }
  for (let lot = 0; lot < 6; lot++) expect((await third.ask('POST', '/auctions', terms)).status).toBe(201)
  await Promise.all([first, second].map((machine) => machine.stop('SIGKILL')))
  await until(async () => (await third.list()).members.every(({ isLeader }) => !isLeader))
  expect((await third.ask('DELETE', '/members/member-1')).status).toBe(503)
  expect((await third.run('member', 'list')).stdout).toContain('martillo member recover')
  await third.stop('SIGKILL')

  expect((await recover()).stderr).toContain('--accept-loss')
  expect(succeeded(await recover('--accept-loss')).stdout).toContain(
    'Never start member-1 and member-2 again',
  )
  const { address } = third
  third.address = undefined
  await third.start()
  await until('it runs all lots', async () => {
    const { servers } = (await third.ask('GET', '/house/servers')).body['cluster'] as ClusterView
    return JSON.stringify(servers) === JSON.stringify([{ id: 'server-1', status: 'up', auctions: 6 }])
  })
  await third.stop()

  third.address = address
  await third.start()
  await expectRefusal(first, {}, 'member-1 was removed')
  const fourth = await members.join(third)
  expect(fourth.name).toBe('member-4')
  expect(readFileSync(join(fourth.dataDir, 'jwt.secret'))).toEqual(
    readFileSync(join(second.dataDir, 'jwt.secret')),
  )
  expect((await call(fourth.url, 'GET', '/auctions')).body['auctions']).toHaveLength(6)
})

test('members are upgraded one at a time while lots are sold, and the old release cannot join afterwards', async () => {
  members = new Members()
  const machines = await members.startThree()
  const [first, second] = machines
  const main = unpackBuild(
    withFeature(currentBuild(), 'next', 60_000),
    '99.0.0',
    join(members.folder, 'next'),
  )
  const upgrade = () => first.ask('POST', '/house', { features: 'all' })

  for (const [at, machine] of machines.entries()) {
    const other = at === 0 ? second : first
    expect(await machine.stop()).toMatchObject({ code: 0 })
    await sellToHighestBidder(other.house.operatorToken(), other.url)
    await machine.start({ main })
    await untilSafe(other)
    expect(existsSync(join(machine.dataDir, 'before-upgrade'))).toBe(true)
    if (at === 0) expect((await upgrade()).body['detail']).toContain('must run this version first')
  }

  expect((await first.list()).members.map(({ version }) => version)).toEqual(Array(3).fill('99.0.0'))
  expect((await upgrade()).body).toMatchObject({ featuresOff: [] })
  const guest = await members.create()
  await expectRefusal(
    guest,
    { args: ['--join', await first.invite()] },
    'too old for the cluster: install 99.0.0',
  )
  expect(hasData(guest)).toBe(false)
})

test('MEMBERS6: a copy of the only member cannot run beside it as a single server', async () => {
  members = new Members()
  const first = await members.found()
  const copy = await members.create()
  cpSync(first.dataDir, copy.dataDir, { recursive: true, filter: (path) => !/lock/.test(path) })

  copy.address = undefined
  await expectRefusal(copy, {}, `member-1 is already running at ${first.address}`)
})

test('MEMBERS1: neither process of a member outlives the other', async () => {
  members = new Members()
  const first = await members.found()
  const findChild = (): number =>
    Number(execFileSync('pgrep', ['-P', String(first.house.process.pid)], { encoding: 'utf8' }))

  process.kill(findChild(), 'SIGKILL')
  await until('the main process has ended', () => first.house.process.exitCode !== null)
  expect(await first.stop()).toMatchObject({ code: 1, stderr: expect.stringContaining('ended with SIGKILL') })

  // The child shares its parent's standard error, so `stop` resolves only when both are gone.
  await first.start()
  await first.stop('SIGKILL')
  await first.start()
  await until(async () => (await first.list()).members[0]?.isLeader === true)
})

test('service install takes the options of a member, and writes nothing for a mistyped invitation', async () => {
  members = new Members()
  const invitation = await (await members.found()).invite()
  const root = join(members.folder, 'root')
  const install = (...args: string[]) => martillo(['service', 'install', '--root', root, ...args])
  const address = ['--member-address', '10.0.0.2:7400']

  expect((await install(...address, '--join', invitation.slice(0, -3))).stderr).toContain('mistyped')
  expect((await install('--join', invitation)).stderr).toContain('--join needs --member-address')
  expect((await install('--member-address', '0.0.0.0:7400')).stderr).toContain('must be host:port')
  expect(existsSync(root)).toBe(false)

  succeeded(await install(...address, '--join', invitation))
  succeeded(await install('--member-address', '10.0.0.9:7400'))
  expect(readFileSync(join(root, 'etc/martillo.env'), 'utf8').match(/^M.*/gm)).toEqual([
    `MARTILLO_INVITATION=${invitation}`,
    'MARTILLO_MEMBER_ADDRESS=10.0.0.9:7400',
  ])
})

test.runIf(hasPostgres)('with external databases, orders go on after the first member is lost', async () => {
  const postgres = await testPostgres()
  const env: NodeJS.ProcessEnv = { MARTILLO_AFTER_SALE: 'true' }
  for (const name of ['orders', 'payments', 'distribution', 'delivery'])
    env[`MARTILLO_${name.toUpperCase()}_DATABASE_URL`] = await postgres.urlOf(name)
  members = new Members(env)
  const [first, second, third] = await members.startThree()
  const countOrders = async (machine: Machine): Promise<number> =>
    (await machine.run('after-sale', 'orders', '--json')).stdout.match(/"auctionId"/g)?.length ?? 0

  await sellToHighestBidder(first.house.operatorToken(), first.url, second.url)
  await until('there is one order', async () => (await countOrders(third)) === 1)
  await first.lose()
  await sellToHighestBidder(second.house.operatorToken(), second.url, third.url)
  await until('there are two orders', async () => (await countOrders(third)) === 2)
})
