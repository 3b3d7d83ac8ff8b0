/** The continuous backup and the downloads of three members, restored to single servers. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import type { BackupStatusBody } from '../../protocol/operating/backup.ts'
import {
  createLot,
  folderForTest,
  houseForTest,
  placeBid,
  readLot,
  readMetric,
  registerBidder,
  runJson,
  untilShipped,
} from '../support/backups.ts'
import { type Machine, Members } from '../support/members.ts'
import { call, succeeded } from '../support/processes.ts'

const patiently = { timeout: 120_000, interval: 250 }

const authorize = (machine: Machine) => ({ authorization: `Bearer ${machine.house.operatorToken()}` })
const readStatus = async (machine: Machine) =>
  (await machine.ask('GET', '/house/backup')).body as BackupStatusBody

/** Waits until exactly one of these members ships. */
async function findWriter(machines: readonly Machine[]): Promise<Machine> {
  let writers: Machine[] = []
  async function countWriters(): Promise<number> {
    const ratios = await Promise.all(
      machines.map((one) => readMetric(one.url, 'martillo_backup_shipping_ratio', authorize(one))),
    )
    writers = machines.filter((_, at) => ratios[at] === 1)
    return writers.length
  }
  await expect.poll(countWriters, patiently).toBe(1)
  return writers[0] as Machine
}

/** The unpacked contents of every file under a folder, as one text. */
function readAll(folder: string): string {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name))
  // The backup is still running, and renames each file when it is complete.
  const complete = paths.filter((path) => !path.endsWith('.part'))
  const files = complete.filter((path) => statSync(path).isFile()).map((path) => readFileSync(path))
  return files
    .map((bytes) => (bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes) : bytes).toString('latin1'))
    .join('')
}

test('MEMBERS17, MEMBERS18 the backup outlives its writer, restores to one server, and silences all members', {
  timeout: 600_000,
}, async () => {
  // Clean-ups run in reverse order, and the members must stop writing before this folder is removed.
  const copies = folderForTest()
  const location = join(copies, 'continuous')
  const members = new Members({ MARTILLO_BACKUP_INTERVAL_MS: '200' })
  onTestFinished(() => members.close())
  const all = await members.startThree()
  const bidder = await registerBidder(all[0].url)

  expect((await all[2].ask('POST', '/house/setup/backup', { location })).status).toBe(200)
  const early = await createLot(all[0].url, all[0].house.operatorToken())
  await placeBid(all[0].url, bidder, early.id, 100)
  const lost = await findWriter(all)
  await untilShipped(lost.url, authorize(lost))

  await lost.lose()
  const rest = all.filter((one) => one !== lost)
  const writer = await findWriter(rest)
  const other = rest.find((one) => one !== writer) as Machine
  const late = await createLot(other.url, other.house.operatorToken())
  await placeBid(other.url, bidder, early.id, 1_000)
  await untilShipped(writer.url, authorize(writer))
  await expect.poll(() => readStatus(other), patiently).toMatchObject({ continuous: { state: 'good' } })
  expect(
    readdirSync(location).filter((name) => name !== 'pictures'),
    'one history',
  ).toHaveLength(1)

  const archive = join(copies, 'download.tar.gz')
  succeeded(await other.run('backup', archive))
  const { keys } = JSON.parse(readFileSync(join(other.dataDir, 'member.json'), 'utf8')) as { keys: string[] }
  const contents = readAll(copies)
  expect(contents).toContain(readFileSync(join(other.dataDir, 'jwt.secret'), 'utf8').trim())
  expect(contents).toContain('ledger-signers.json')
  expect(keys.map((key) => contents.includes(key))).toEqual([false])

  const restoreAndStart = async (source: string) => {
    const dataDir = join(folderForTest(), 'restored')
    await runJson(['restore', source, '--data', dataDir, '--drill'])
    const single = await houseForTest({
      dataDir,
      env: source === location ? { MARTILLO_BACKUP_TO: location } : {},
    })
    expect(await readLot(single.url, early)).toEqual({ bidCount: 2, hasPicture: true })
    expect(await readLot(single.url, late)).toEqual({ bidCount: 0, hasPicture: true })
    await placeBid(single.url, bidder, late.id, 100)
    return single
  }
  await (await restoreAndStart(archive)).stop()
  const single = await restoreAndStart(location)

  // The copy goes live, and the member that does not write must fall silent too.
  await call(single.url, 'POST', '/house/end-drill', { token: single.operatorToken(), body: {} })
  for (const one of rest)
    await expect.poll(() => readStatus(one), patiently).toMatchObject({ drill: 'replaced' })
  await expect(placeBid(other.url, bidder, early.id, 5_000)).rejects.toThrow()
  expect((await other.ask('POST', '/members/invitations', {})).status).not.toBe(201)

  // An operator overrules that on one member.
  await single.stop()
  expect((await other.ask('POST', '/house/end-drill', {})).status).toBe(200)
  await expect.poll(() => readStatus(writer), patiently).not.toHaveProperty('drill')
  await placeBid(writer.url, bidder, early.id, 5_000)
  await untilShipped(writer.url, authorize(writer))
})
