/** Members that run, but with other settings, damaged files or the wrong folder. Each test continues the one before. */
import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { generateKey } from '../../deployment/backup/encryption.ts'
import { readMetric } from '../support/backups.ts'
import { type Machine, Members, untilSafe } from '../support/members.ts'
import { call, until } from '../support/processes.ts'

const members = new Members()
const env = {
  MARTILLO_BACKUP_RECIPIENT: (await generateKey()).recipient,
  MARTILLO_BACKUP_TO: join(members.folder, 'backup'),
  MARTILLO_DEFAULT_CURRENCY: 'EUR',
  MARTILLO_MAIL_FROM: 'office@example.org',
  MARTILLO_REGISTRATION_OPEN: 'false',
  MARTILLO_SMTP_URL: 'smtp://office:hunter2@127.0.0.1:1',
}
const settings = Object.keys(env)
const lot = { title: 'A clock', openingBid: 100, durationMs: 3_600_000 }
let first: Machine
let second: Machine
let third: Machine

const register = async ({ url }: Machine) =>
  (await call(url, 'POST', '/buyers', { body: { name: 'Ada' } })).status

beforeAll(async () => {
  first = await members.found({ env })
  second = await members.join(first)
  third = await members.join(first)
  await untilSafe(first)
}, 300_000)
afterAll(() => members.close())

test('MEMBERS19, MEMBERS21: the invitation, the list, the doctor and the metrics name missing settings, but no value', async () => {
  await until(async () => (await readMetric(first.url, 'martillo_members_warning_items')) === 2)
  const differing = { problems: expect.arrayContaining([{ code: 'settings_differ', settings }]) }
  expect(await first.list()).toMatchObject({ members: [{}, differing, differing] })

  for (const command of [['member', 'invite'], ['member', 'list'], ['doctor']]) {
    const { stdout } = await first.run(...command)
    for (const name of settings) expect(stdout).toContain(name)
    expect(stdout).not.toMatch(/hunter2|Everything is running|can lose 2|[nN]ode \d/)
  }
})

test('MEMBERS20: the others have the currency, mail, closed registration and encrypted backups, until the setting ends', async () => {
  expect(await register(second)).toBe(403)
  expect((await second.ask('POST', '/auctions', lot)).body['currency']).toBe('EUR')
  const turnedOff = await second.ask('POST', '/house/setup/off', { part: 'mail' })
  expect(turnedOff.body['detail']).toContain('MARTILLO_SMTP_URL on another machine')

  await first.stop()
  const listBackedUp = () => readdirSync(env.MARTILLO_BACKUP_TO, { recursive: true, encoding: 'utf8' })
  const backedUp = listBackedUp()
  await until(async () => (await second.ask('POST', '/auctions', lot)).status === 201)
  await until('the next leader continues the backup', () =>
    listBackedUp().some((name) => !backedUp.includes(name)),
  )

  await first.start({ env: { ...env, MARTILLO_REGISTRATION_OPEN: '', MARTILLO_BACKUP_RECIPIENT: '' } })
  await until('registration is open', async () => (await register(second)) === 201)

  for (const machine of [first, second])
    expect((await machine.ask('GET', '/house/setup')).body).toMatchObject({
      mail: { on: true },
      backup: { recipient: env.MARTILLO_BACKUP_RECIPIENT },
    })
})

test('MEMBERS23: shared files that are empty or cut short are fetched again', async () => {
  expect((await third.stop())?.stderr).toContain(settings.join(', '))
  cpSync(third.dataDir, `${third.dataDir}-snapshot`, { recursive: true })
  const copied = ['jwt.secret', 'webhook.key', 'inherited-settings.json']
  for (const name of copied) truncateSync(join(third.dataDir, name), 7)
  writeFileSync(join(third.dataDir, 'office-settings.json'), '')

  await third.start()
  const readAll = ({ dataDir }: Machine): string =>
    copied.map((name) => readFileSync(join(dataDir, name))).join()
  await until('the files are whole', () => readAll(third) === readAll(second))
})

const isMarkedAsOld = ({ dataDir }: Machine): boolean =>
  JSON.parse(readFileSync(join(dataDir, 'member.json'), 'utf8')).isOldCopy === true

async function isTakingPart(machine: Machine): Promise<boolean> {
  return (await machine.list()).canLose === 1 && (await machine.ask('POST', '/auctions', lot)).status === 201
}

/** Resolves when the snapshot has been refused, or has gone unnoticed and caught up. */
async function startFromSnapshot(machine: Machine): Promise<void> {
  await machine.stop()
  rmSync(machine.dataDir, { recursive: true })
  cpSync(`${machine.dataDir}-snapshot`, machine.dataDir, { recursive: true })

  await machine.start().catch((error: unknown) => expect(String(error)).toContain('is an old copy'))
  await until(async () => isMarkedAsOld(machine) || (await isTakingPart(machine).catch(() => false)))
}

test('MEMBERS22: a snapshot that was refused stays refused without the leader that noticed', async () => {
  await until(() => isTakingPart(third))
  // A leader that is elected during the restart cannot notice (IDENT5), but it has then seen the member further ahead.
  while (!isMarkedAsOld(third)) await startFromSnapshot(third)
  await third.stop()

  const refused = { code: 1, stderr: expect.stringContaining("old copy of member-3's data") }
  await Promise.all([first, second].map((machine) => machine.stop('SIGKILL')))
  expect(await third.tryStart()).toMatchObject(refused)
}, 300_000)

test('MEMBERS22: a first member without its disk is not ready while it is empty, and is not listed as down', async () => {
  await first.lose()
  await first.start()
  await second.start()
  const readReadiness = async () => (await call(first.url, 'GET', '/readyz')).status
  await until('it takes no visitors', async () => (await readReadiness()) === 503)
  await until(
    'its key is refused',
    async () => (await second.list()).members[0]?.problems[0]?.code === 'other_key',
  )

  await until(async () => (await first.ask('POST', '/auctions', lot)).status === 201)
  await until('a site with data only raises an alarm', async () => (await readReadiness()) === 200)
  expect((await first.list()).members[0]?.problems).toContainEqual({ code: 'foreign_calls' })
})
