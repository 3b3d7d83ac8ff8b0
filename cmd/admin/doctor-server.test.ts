import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { afterEach, expect, test, vi } from 'vitest'
import { warnOfLowDisk } from '../../deployment/process/disk-warning.ts'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { checkClock } from '../../server/index.ts'
import { examine } from './doctor.ts'
import type { Shell } from './shell.ts'

vi.mock('node:fs', async (original) => ({ ...(await original<object>()), statfsSync: vi.fn() }))
afterEach(() => void vi.unstubAllGlobals())

const leaveMebibytes = (bavail: number) =>
  vi.mocked(statfsSync).mockReturnValue({ bavail, bsize: 2 ** 20 } as never)

test('doctor warns of auction time that is hours behind a correct wall clock, and of a disk that is filling', async () => {
  leaveMebibytes(512)
  vi.stubGlobal('fetch', async (url: string) =>
    Response.json(
      url.endsWith('/readiness') ? { checks: [checkClock(0)], auctionTime: Date.now() - 7_200_000 } : {},
      { headers: { date: new Date().toUTCString() } },
    ),
  )
  let output = ''
  const io = { env: { MARTILLO_TOKEN: 'token' }, stdout: { write: (text: string) => (output += text) } }
  await examine({ data: tmpdir() }, { io } as unknown as Shell)
  expect(output.match(/^.{6}clock.*/gm)).toEqual([
    expect.stringMatching(/^warn .*auction time differs .* by 72\d\d s/),
  ])
  expect(output).toMatch(/^warn +disk space +0\.5 GiB free/m)
})

test('doctor says which checks it left out for want of a token', async () => {
  leaveMebibytes(2_048)
  vi.stubGlobal('fetch', async (url: string) =>
    Response.json({}, { status: url.endsWith('/readyz') ? 200 : 401 }),
  )
  let output = ''
  const io = { env: {}, stdout: { write: (text: string) => (output += text) } }
  await examine({ data: tmpdir() }, { io } as unknown as Shell)
  expect(output).toMatch(/^warn +sign-in +mail, cards, the backup and auction time were not checked/m)
})

test('the log warns of low disk space within a minute, and then every hour', () => {
  const clock = new ManualClock()
  const warn = vi.fn()
  leaveMebibytes(2_048)
  warnOfLowDisk('data', clock, { warn } as never)
  clock.advance(60_000)
  expect(warn).not.toHaveBeenCalled()
  leaveMebibytes(512)
  clock.advance(120_000)
  expect(warn.mock.calls).toMatchObject([['disk_low', { freeBytes: 2 ** 29 }]])
  clock.advance(3_600_000)
  expect(warn).toHaveBeenCalledTimes(2)
})

test('WATCH14 doctor fails when a ready server cannot report on its cluster', async () => {
  leaveMebibytes(2_048)
  vi.stubGlobal('fetch', async (url: string) =>
    Response.json({}, { status: url.endsWith('/readyz') ? 200 : 503 }),
  )
  let output = ''
  const io = { env: { MARTILLO_TOKEN: 'token' }, stdout: { write: (text: string) => (output += text) } }

  await expect(examine({ data: tmpdir() }, { io } as unknown as Shell)).rejects.toThrow('checks failed')

  expect(output).toMatch(/^FAIL +cluster +the server cannot report/m)
})
