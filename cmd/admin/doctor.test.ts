import { statfsSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { examine } from './doctor.ts'
import { print, type Shell } from './shell.ts'

vi.mock('node:fs', async (original) => ({ ...(await original<object>()), statfsSync: vi.fn() }))
vi.mock('./shell.ts', () => ({ print: vi.fn() }))

test.runIf(process.platform === 'linux').for([
  ['NFS', 0x6969, true],
  ['SMB', 0xfe534d42, true],
  ['FUSE', 0x65735546, true],
  ['ext4', 0xef53, false],
] as const)('doctor warns only about a network file system: %s', async ([kind, type, warns]) => {
  const data = temporaryFolder()
  vi.stubGlobal('fetch', () => Promise.reject(new Error('refused')))
  onTestFinished(() => {
    vi.unstubAllGlobals()
    removeFolder(data)
  })
  vi.mocked(statfsSync).mockReturnValue({ type, bavail: 2 ** 20, bsize: 4_096 } as never)
  vi.mocked(print).mockClear()
  await examine({ data }, { io: { env: {} } } as Shell)
  const lines = vi.mocked(print).mock.calls.map(([, , { text }]) => text)
  expect(lines.filter((line) => line.includes('file system'))).toEqual(
    warns ? [expect.stringContaining(`warn  file system ${data} is on ${kind}`)] : [],
  )
})
