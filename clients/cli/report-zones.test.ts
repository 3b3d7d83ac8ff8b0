/** Reports of an organisation in Tonga (UTC+13), where a lot was sold at 00:59, which is still the day before in UTC. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { parseCalendarPeriod } from '../../protocol/values/calendar.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { readTable } from '../spreadsheets/tables/read-table.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

const [day, dayBefore] = [3, 4].map((back) =>
  new Date(Date.now() - back * 86_400_000).toISOString().slice(0, 10),
)
const folder = temporaryFolder()
let house: TestHouse
let pat: { id: string; token: string }

beforeAll(async () => {
  let backMs = Date.now() - Date.parse(`${day}T00:59:00+13:00`)
  house = await TestHouse.open({ clock: { ...systemClock, nowMs: () => Date.now() - backMs } })
  const post = async (path: string, token: string | undefined, body: object = {}) => {
    const answer = await house.ask(path, { ...(token && { token }), body })
    expect(answer.status, answer.text).toBeLessThan(300)
    return answer.body
  }
  const sam = await house.tokenFor('sam', 'seller')
  await post('/house', house.operatorToken, { timeZone: 'Pacific/Tongatapu' })
  const registered = await post('/buyers', undefined, { name: 'Pat Example' })
  pat = { id: String(registered['id']), token: String(registered['token']) }
  const { id } = await post('/auctions', sam, {
    title: 'Sèvres vase',
    openingBid: 10_000,
    durationMs: 3_600_000,
  })
  await post('/bids', pat.token, { auctionId: id, amount: 10_000 })
  await post(`/auctions/${id}/close`, sam)
  backMs = 0
})
afterAll(async () => {
  await house.close()
  folder.remove()
})

async function reports(command: string, subfolder: string, role: 'operator' | 'auditor' = 'operator') {
  const env = {
    MARTILLO_URL: house.server.url,
    MARTILLO_TOKEN: role === 'operator' ? house.operatorToken : await house.tokenFor('audrey', role),
  }
  const argv = ['reports', ...command.split(' '), '--json', '--folder', join(folder.path, subfolder)]
  const ran = await startVerb(argv, env).ended
  return {
    ...ran,
    files: ran.stdout
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line)),
  }
}

test("days are those of the organisation's zone, and a file is verified in its own zone", async () => {
  const [local] = (await reports(`run buyers --day ${day} --format xlsx`, 'a')).files
  expect(local).toMatchObject({
    rows: 1,
    from: Date.parse(`${dayBefore}T11:00:00Z`),
    timeZone: 'Pacific/Tongatapu',
  })
  expect(
    JSON.stringify((await readTable(readFileSync(local.file), { isHeading: () => true, rowsMax: 10 })).rows),
  ).toMatch(new RegExp(`${day}[ T]00:59`))
  expect((await reports(`verify ${local.file} --again`, 'a')).code).toBe(0)
  expect((await reports(`run buyers --day ${dayBefore}`, 'a')).files).toMatchObject([{ rows: 0 }])
  expect((await reports(`run buyers --day ${dayBefore} --time-zone UTC`, 'a')).files).toMatchObject([
    { rows: 1, file: expect.stringContaining(`buyers-${dayBefore}.csv`) },
  ])
  expect((await reports('run buyers --time-zone Mars', 'a')).stderr).toContain('IANA')
})

test('a schedule from an earlier release stays in UTC, and a new one keeps the zone in which it started', async () => {
  const sinceMs = Date.UTC(new Date().getUTCFullYear(), new Date().getUTCMonth() - 2)
  mkdirSync(join(folder.path, 'old'))
  writeFileSync(join(folder.path, 'old/schedule-month.json'), String(sinceMs))
  const [old] = (await reports('schedule sales --once', 'old')).files
  expect([old.from, old.timeZone]).toEqual([sinceMs, undefined])
  expect((await reports('schedule sales --once', 'new')).files).toMatchObject([
    { timeZone: 'Pacific/Tongatapu' },
  ])
  expect((await reports('schedule sales --once --time-zone UTC', 'new')).stderr).toContain(
    'runs in Pacific/Tongatapu',
  )
})

test('an operator gets names, an auditor does not, and a later change of name does not fail the verification', async () => {
  const run = async (role: 'operator' | 'auditor') => {
    const [{ file }] = (await reports(`run buyers --day ${day} --format csv-bom`, role, role)).files
    return { file, rows: parse(readFileSync(file), { columns: true, bom: true }) }
  }
  const { file, rows } = await run('operator')
  expect(rows).toMatchObject([{ buyer: pat.id, name: 'Pat Example', title: 'Sèvres vase' }])
  expect(JSON.stringify((await run('auditor')).rows)).not.toContain('Pat')
  const renamed = await house.ask(`/buyers/${pat.id}`, {
    method: 'PATCH',
    token: await house.tokenFor(pat.id, 'bidder'),
    body: { name: 'Pat Other' },
  })
  expect(renamed.status).toBe(200)
  expect((await reports(`verify ${file} --again`, 'operator', 'auditor')).code).toBe(0)
})

test('a day at a clock change has 23 or 25 hours, also where midnight is skipped', () => {
  const countHours = (day: string, zone: string) => {
    const { fromMs = 0, toMs = 0 } = parseCalendarPeriod('day', day, zone) ?? {}
    return (toMs - fromMs) / 3_600_000
  }
  expect(['2025-03-30', '2025-10-26'].map((day) => countHours(day, 'Europe/Madrid'))).toEqual([23, 25])
  expect(['2025-09-06', '2025-09-07'].map((day) => countHours(day, 'America/Santiago'))).toEqual([24, 23])
})
