/** The built command opens what `martillo start` of each earlier version wrote, and answers as that version did. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import {
  comparable,
  exchange,
  type KeptAnswers,
  type KeptNotification,
  readDeadLetters,
  refuseWebhooks,
  setClockAfter,
} from '../support/kept-start.ts'
import {
  call,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { keptReleases, readPart, unpackFiles } from '../support/releases.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

describe.each(['0.1.0', ...keptReleases().map(({ version }) => version)])('data of %s', (version) => {
  const kept: KeptAnswers = JSON.parse(readPart(version, 'start-answers').toString('utf8'))

  const clockEnv = () => setClockAfter(kept.killedAtMs, folder)

  async function expectWhole(dataDir: string, { isRestored = false } = {}) {
    const env = { ...clockEnv(), ...refuseWebhooks }
    const house = await startHouse({ dataDir, env })
    try {
      // Today a pending NEW_BID or OUTBID is replaced by a later one. A restore gives notifications new ids.
      const lasting = (all: readonly KeptNotification[]) =>
        all
          .filter(({ event }) => !/bid\.v1$/.test(event.type))
          .map(({ endpoint, event, recipient }) =>
            [event.type, event.subject, recipient, endpoint, isRestored ? '' : event.id].join(' '),
          )
          .sort()
      const expected = lasting(kept.notifications)
      await until('notifications are sent', () => lasting(readDeadLetters(dataDir)).length >= expected.length)
      expect(lasting(readDeadLetters(dataDir))).toEqual(expected)
      for (const [request, answer] of kept.exchanges) {
        const what = `${request.method} ${request.path} ${request.key ?? ''}`
        expect(await exchange(house.url, request), what).toMatchObject(comparable(answer, isRestored))
      }
      const { body } = await call(house.url, 'GET', '/house', { token: house.operatorToken() })
      expect(body).toMatchObject({ settings: { outageExtensionMinMs: 7_000 } })
    } finally {
      await house.stop('SIGKILL')
    }
  }

  test.each(['stopped', 'killed'] as const)('COMPAT1: a %s directory opens whole', async (how) => {
    const dataDir = join(folder, `${version}-${how}`)
    unpackFiles(readPart(version, `start-${how}`), dataDir)
    const before = readFileSync(join(dataDir, 'state/data.mdb'))
    await expectWhole(dataDir)
    const original = join(dataDir, 'state.0.1.0/data.mdb')
    if (version === '0.1.0') expect(readFileSync(original).equals(before)).toBe(true)
    else expect(existsSync(original)).toBe(false)
  })

  test('COMPAT2: a backup is restored whole', async () => {
    const file = join(folder, `${version}.backup`)
    const dataDir = join(folder, `${version}-restored`)
    writeFileSync(file, readPart(version, 'start-backup'))
    // A backup of the state holds no keys.
    unpackFiles(readPart(version, 'start-killed'), dataDir)
    for (const name of readdirSync(dataDir))
      if (name.startsWith('state')) rmSync(join(dataDir, name), { recursive: true })
    succeeded(
      await martillo(
        ['state', 'restore', file, '--live', '--data', dataDir, '--cluster', 'copy'],
        clockEnv(),
      ),
    )
    await expectWhole(dataDir, { isRestored: true })
  })
})
