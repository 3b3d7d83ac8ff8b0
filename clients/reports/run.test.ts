/** Runs that are interrupted, damaged or started twice, to a folder and to S3. */
import { randomBytes } from 'node:crypto'
import {
  appendFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startLocalS3 } from '../../tests/support/local-queue.ts'
import { partBytes } from './destinations/destination.ts'
import { sha256Of } from './files.ts'
import { csv, parquet } from './formats/all.ts'
import { faultOf } from './manifest.ts'
import { openDestination, reproduce, runReport } from './run.ts'
import { houseOf, plan, runnerOf } from './testing/fixtures.ts'

/** Enough rows for three upload parts in every format. The titles are random, so they do not compress. */
const bills = Array.from({ length: 36_000 }, (_, at) => ({
  hammerPrice: at,
  title: `x${randomBytes(435).toString('base64')}`,
}))
const whole = await reproduce({ ...plan, joins: [] }, houseOf(bills).read)
const name = 'buyers-2024-11.csv'

const dyingAt = (row: number, pageSize?: number) =>
  houseOf(bills, pageSize, (from) => {
    if (from >= row) throw new Error('killed')
  })

function flipByte(path: string, at: number): void {
  const bytes = readFileSync(path)
  bytes[at] = (bytes[at] as number) ^ 1
  writeFileSync(path, bytes)
}

test.each([csv, parquet])(
  '$name resumes with other page sizes and ends with the same bytes',
  async (format) => {
    const expected = await reproduce({ ...plan, format, joins: [] }, houseOf(bills).read)
    const asked: number[] = []
    const runner = runnerOf(houseOf(bills, 31, (from) => asked.push(from)))
    const path = join(runner.folder, `buyers-2024-11.${format.extension}`)
    for (const house of [dyingAt(21_000, 2_047), dyingAt(33_000, 999)]) {
      await expect(runReport({ ...plan, format }, { ...runner, house })).rejects.toThrow('killed')
      expect(existsSync(path)).toBe(false)
      appendFileSync(`${path}.part`, 'half a par')
    }
    const { manifest } = await runReport({ ...plan, format }, runner)
    expect(asked[0]).toBeGreaterThan(19_000)
    expect(manifest).toMatchObject({ rows: bills.length, sha256: expected.sha256 })
    expect(sha256Of(readFileSync(path))).toBe(expected.sha256)
    expect(readdirSync(runner.folder)).toHaveLength(2)
  },
)

test("an earlier file of another deployment's ledger is not passed off as this one's", async () => {
  const withLedger = (origin: string, size: number) => ({
    ...houseOf([{}]),
    checkpoint: async () => `${origin}\n${size}\n`,
  })
  const runner = runnerOf(withLedger('demo', 1))
  await runReport(plan, runner)
  const again = await runReport(plan, { ...runner, house: withLedger('demo', 2) })
  expect(again.manifest.warnings).toBeUndefined()
  const other = await runReport(plan, { ...runner, house: withLedger('real', 1) })
  expect(other.manifest.warnings).toEqual([expect.stringContaining('another deployment')])
})

test('a damaged part is written again, and a damaged file is found', async () => {
  const runner = runnerOf(houseOf(bills))
  const path = join(runner.folder, name)
  await expect(runReport(plan, { ...runner, house: dyingAt(33_000) })).rejects.toThrow('killed')
  flipByte(`${path}.part`, partBytes + 5)
  const { manifest } = await runReport(plan, runner)
  expect(manifest).toMatchObject({
    ...whole,
    journal: [{ position: 36_000, checkpoint: 'checkpoint of 36000' }],
  })
  const file = await openDestination(path)
  expect(await faultOf(file, manifest)).toBeUndefined()
  flipByte(path, 2 * partBytes)
  expect(await faultOf(file, manifest)).toContain('first in part 3')
  writeFileSync(path, 'short')
  expect(await faultOf(file, manifest)).toContain('it has 5 bytes')
  rmSync(path)
  expect(await faultOf(file, manifest)).toContain('missing')
  await expect(runReport(plan, runner)).rejects.toMatchObject({ code: 'damaged' })
})

test.each([0, partBytes])('a file of %i bytes survives a kill before its manifest', async (bytes) => {
  const exact = { ...plan, format: { ...csv, encode: () => ({ bytes: new Uint8Array(bytes) }) } }
  const runner = runnerOf({ ...houseOf([]), checkpoint: () => Promise.reject(new Error('killed')) })
  await expect(runReport(exact, runner)).rejects.toThrow('killed')
  const unread = { ...runner, house: dyingAt(0) }
  expect(await runReport(exact, unread)).toMatchObject({ isNew: true, manifest: { bytes } })
  expect(await runReport(exact, unread)).toMatchObject({ isNew: false })
})

test('of two runs one is refused; a dead holder and an old lease do not count', async () => {
  const runner = runnerOf(houseOf([{}]))
  expect(await Promise.allSettled([runReport(plan, runner), runReport(plan, runner)])).toMatchObject([
    { status: 'fulfilled' },
    { reason: { code: 'busy' } },
  ])
  const lock = join(runner.folder, `${name}.lock`)
  writeFileSync(lock, JSON.stringify({ pid: 999_999_999, host: hostname() }))
  await runReport(plan, runner)
  writeFileSync(lock, JSON.stringify({ pid: 999_999_999, host: 'elsewhere' }))
  await expect(runReport(plan, runner)).rejects.toMatchObject({ code: 'busy' })
  utimesSync(lock, 1, 1)
  await runReport(plan, runner)
})

test.runIf(existsSync('/dev/full'))(
  'a full disk or a stop leaves no file, and the next run succeeds',
  async () => {
    const runner = runnerOf(houseOf([{}]))
    symlinkSync('/dev/full', join(runner.folder, `${name}.part`))
    await expect(runReport(plan, runner)).rejects.toMatchObject({ code: 'ENOSPC' })
    await expect(runReport(plan, { ...runner, signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: 'stopped',
    })
    expect(readdirSync(runner.folder)).toEqual([`${name}.progress`])
    expect((await runReport(plan, runner)).manifest.rows).toBe(1)
  },
)

test('S3: a cut connection, an outage, an expired upload and a lost part', async () => {
  let cuts = 1
  let isDown = true
  const s3 = await startLocalS3((part) => cuts-- > 0 || (isDown && part === 3))
  onTestFinished(s3.stop)
  for (const [variable, value] of Object.entries(s3.env)) vi.stubEnv(variable, value)
  const runner = {
    ...runnerOf(houseOf(bills)),
    s3: 's3://reports/house/',
    s3Endpoint: s3.env['AWS_ENDPOINT_URL_S3'],
  }
  await expect(runReport(plan, runner)).rejects.toMatchObject({ code: 'storage' })
  expect(s3.stored.splice(0)).toEqual([1, 2])
  isDown = false
  s3.uploads.clear()
  await expect(runReport(plan, { ...runner, house: dyingAt(33_000) })).rejects.toThrow('killed')
  expect(s3.stored.splice(0)).toEqual([1, 2])
  for (const parts of s3.uploads.values()) parts.delete(2)
  expect(await runReport(plan, runner)).toMatchObject({
    location: `s3://reports/house/${name}`,
    manifest: whole,
  })
  expect(s3.stored).toEqual([2, 3])
  expect(await runReport(plan, { ...runner, ...runnerOf(dyingAt(0)) })).toMatchObject({
    isNew: false,
    manifest: whole,
  })
  await expect(runReport(plan, { ...runner, s3: 's3://nowhere' })).rejects.toThrow('NoSuchBucket')
})

test.each([
  [{ serverTime: plan.period.toMs }, 'not_over'],
  [{ rows: [['=cmd()']] }, 'bad_data'],
  [{ rows: [null] }, 'bad_data'],
  [{ columns: undefined }, 'bad_data'],
  [{ next: '0' }, 'bad_data'],
])('a page with %j is refused', async (change, code) => {
  const { read } = houseOf([{}])
  const changed: typeof read = async (...args) => Object.assign(await read(...args), change)
  await expect(reproduce({ ...plan, joins: [] }, changed)).rejects.toMatchObject({ code })
})

test('a progress file has a version: one without it is resumed, and a newer one is refused and kept', async () => {
  const runner = runnerOf({ ...houseOf([{}]), checkpoint: () => Promise.reject(new Error('killed')) })
  await expect(runReport(plan, runner)).rejects.toThrow('killed')
  const path = join(runner.folder, `${name}.progress`)
  const { version, ...unversioned } = JSON.parse(readFileSync(path, 'utf8'))
  expect(version).toBe(1)
  // This server fails every read, so only a run that resumes can succeed.
  const resuming = { ...runner, house: dyingAt(0) }
  writeFileSync(path, '{"version":2}')
  await expect(runReport(plan, resuming)).rejects.toThrow('has format 2, this version reads 1')
  expect(readFileSync(path, 'utf8')).toBe('{"version":2}')
  writeFileSync(path, JSON.stringify(unversioned))
  expect((await runReport(plan, resuming)).manifest.rows).toBe(1)
})
