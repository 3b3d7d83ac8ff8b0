import { expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { ReadinessCheck } from '../../protocol/operating/readiness.ts'
import { reads } from '../../state-cluster/index.ts'
import { folderForTest } from '../../tests/support/backups.ts'
import { type Check, ReadinessAlarms, type SharedAlarms } from './readiness-alarms.ts'
import { checkStuckWork } from './stuck-work.ts'
import { openToldFile } from './told-file.ts'

const report = (name: ReadinessCheck['name'], state: ReadinessCheck['state'], code: string) => ({
  name,
  state,
  code,
  text: code,
  detail: 'https://gala.example',
})
const failingBackup = report('backup', 'fault', 'backup_failing')
const goodBackup = report('backup', 'well', 'backup_good')
const lowDisk = report('disk space', 'warning', 'disk_low')

/** Returns a function that lets minutes pass with these results, and resolves with the subjects that were mailed. */
async function startServer(dataDir: string, shared?: SharedAlarms) {
  const clock = new ManualClock()
  const sent: string[] = []
  let checks: Check[] = []
  const house = { settings: { contactEmail: 'olga@example.org' } }
  const alarms = new ReadinessAlarms({
    cluster: { read: async (read: unknown) => (read === reads.house ? house : []) as never },
    told: await openToldFile(dataDir),
    afterMs: 300_000,
    findMailer: () => ({ send: async ({ subject }) => sent.push(subject) as never }),
    readChecks: async () => [report('address', 'well', 'address_internet'), ...checks],
    shared,
    clock,
    logger: silentLogger,
  })

  return async (minutes: number, ...results: Check[]) => {
    checks = results
    for (let minute = 0; minute < minutes; minute++) {
      await alarms.check(new AbortController().signal)
      clock.advance(60_000)
    }
    return sent.splice(0)
  }
}

test('HEALTH7: a lasting fault is mailed once, and so is its end, also across a restart', async () => {
  const dataDir = folderForTest()
  const pass = await startServer(dataDir)
  expect(await pass(4, failingBackup)).toEqual([])
  expect(await pass(20, goodBackup, report('Stripe', 'warning', 'cards_off'))).toEqual([])
  expect(await pass(20, failingBackup)).toEqual(['Backup: a problem needs your attention'])

  const passAgain = await startServer(dataDir)
  expect(await passAgain(20, report('backup', 'warning', 'backup_starting'))).toEqual([])
  expect(await passAgain(2, goodBackup)).toEqual([])
  expect(await passAgain(20, failingBackup, lowDisk)).toEqual(['Disk space: a problem needs your attention'])
  expect(await passAgain(20, goodBackup, lowDisk)).toEqual(['Backup: the problem is over'])
})

test('HEALTH7: one member reports the backup, and each its own certificate', async () => {
  const told = await openToldFile(folderForTest())
  let sender = 'member-1'
  const startMember = (memberName: string) =>
    startServer(folderForTest(), { memberName, told, isSender: () => sender === memberName })
  const first = await startMember('member-1')
  const second = await startMember('member-2')
  const faults = [failingBackup, lowDisk, report('certificate', 'fault', 'certificate_failing')]

  expect(await second(20, ...faults)).toEqual(['Certificate (member-2): a problem needs your attention'])
  expect(await first(20, failingBackup)).toEqual(['Backup: a problem needs your attention'])
  sender = 'member-2'
  expect(await second(20, ...faults)).toEqual([])
})

test('HEALTH7: a held incident and work that does not finish are mailed, but not work that has just begun', async () => {
  const pass = await startServer(folderForTest())
  function check(isHeld: boolean, ageMs: number) {
    const read = async (one: unknown) =>
      (one === reads.incidents ? [{ isHeld }] : [{ startedAtMs: 0 }]) as never
    return checkStuckWork({ groups: [0 as GroupId], read }, ageMs)
  }

  expect(await pass(20, ...(await check(true, 1_000)))).toEqual(['Incident: a problem needs your attention'])
  expect(await pass(20, ...(await check(false, 90_000)))).toEqual([
    'Incident: the problem is over',
    'Unfinished work: a problem needs your attention',
  ])
})

test('HEALTH7: parked orders and a dead service are mailed, and the second does not end the first', async () => {
  const pass = await startServer(folderForTest())
  const down = [report('after-sale', 'fault', 'services_down'), report('parked', 'warning', 'parked_unknown')]

  expect(await pass(20, report('parked', 'fault', 'parked_orders'))).toEqual([
    'Parked orders: a problem needs your attention',
  ])
  expect(await pass(20, ...down)).toEqual(['After-sale services: a problem needs your attention'])
})
