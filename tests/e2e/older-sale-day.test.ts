/** The built command opens the directory and both kinds of backup that a release wrote on a sale day, and responds as it did. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { folderForTest, houseForTest, runJson } from '../support/backups.ts'
import { hasTexts, type KeptSaleDay, toSaleDaySettings } from '../support/kept-sale-day.ts'
import { comparable, exchange, setClockAfter } from '../support/kept-start.ts'
import { keptReleases, readPart, unpackFiles } from '../support/releases.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { LocalTwilio } from '../support/twilio.ts'

const versions = keptReleases()
  .map(({ version }) => version)
  .filter((version) => !['0.2.0', '0.3.0'].includes(version))

describe.each(versions)('a sale day of %s', (version) => {
  const kept: KeptSaleDay = JSON.parse(readPart(version, 'sale-day-answers').toString('utf8'))

  async function expectWhole(dataDir: string, env: NodeJS.ProcessEnv, isRestored: boolean): Promise<void> {
    const stripe = await FakeStripe.start()
    onTestFinished(() => stripe.close())
    const twilio = hasTexts(version) ? await LocalTwilio.start() : undefined
    onTestFinished(() => twilio?.close())
    const { url } = await houseForTest({ dataDir, env: { ...env, ...toSaleDaySettings(stripe, twilio) } })
    expect(kept.exchanges.length).toBeGreaterThan(50)
    for (const [request, answer] of kept.exchanges)
      expect(await exchange(url, request), request.path).toMatchObject(comparable(answer, isRestored))
    const picture = await (await fetch(url + kept.picture.path)).arrayBuffer()
    expect(Buffer.from(picture).toString('base64')).toBe(kept.picture.base64)
  }

  test('COMPAT1: its directory opens whole', async () => {
    const folder = folderForTest()
    const dataDir = join(folder, 'data')
    unpackFiles(readPart(version, 'sale-day-killed'), dataDir)
    await expectWhole(dataDir, setClockAfter(kept.killedAtMs, folder), false)
  })

  test.each(['archive', 'continuous'] as const)('COMPAT2: its %s backup is restored whole', async (kind) => {
    const folder = folderForTest()
    const backup = join(folder, 'backup')
    const dataDir = join(folder, 'data')
    const bytes = readPart(version, `sale-day-${kind}`)
    if (kind === 'archive') writeFileSync(backup, bytes)
    else unpackFiles(bytes, backup)
    const env = setClockAfter(kept.killedAtMs, folder)
    expect(await runJson(['verify', backup], env)).toMatchObject({ pictures: 1 })
    await runJson(['restore', backup, '--live', '--data', dataDir], env)
    await expectWhole(dataDir, env, true)
  })
})
