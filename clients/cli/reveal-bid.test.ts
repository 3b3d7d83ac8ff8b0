import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { TestHouse } from '../../server/testing/test-server.ts'
import { until } from '../../tests/support/until.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

describe('bids that are commitments', () => {
  const folder = temporaryFolder()
  const config = join(folder.path, 'config')
  let house: TestHouse
  beforeAll(async () => {
    house = await TestHouse.open()
  })
  afterAll(async () => {
    await house.close()
    folder.remove()
  })

  const martillo = (...argv: readonly string[]) =>
    startVerb(argv, {
      MARTILLO_URL: house.server.url,
      MARTILLO_DATA_DIR: join(folder.path, 'data'),
      XDG_CONFIG_HOME: config,
    })

  async function create(...more: readonly string[]): Promise<string> {
    const terms = ['--format', 'sealed', '--reveal-for', '5m', '--deposit', '10', ...more]
    const token = ['--token', house.operatorToken, '--json']
    const made = await martillo('auction', 'create', '--title', 'Clock', '--opening', '5', ...terms, ...token)
      .ended
    expect(made).toMatchObject({ code: 0 })
    return (JSON.parse(made.stdout) as { id: string }).id
  }

  const close = (id: string) => house.ask(`/auctions/${id}/close`, { token: house.operatorToken, body: {} })

  it('COMMIT8: bid keeps the amount in a folder of the bidder, and reveal-bid waits for the close', async () => {
    const id = await create()
    for (const [name, amount] of Object.entries({ ada: '70', bob: '90.50' })) {
      const bid = await martillo('bid', id, amount, '--as', name).ended
      expect(bid).toMatchObject({ code: 0, stdout: expect.stringContaining('reveal-bid') })
    }
    expect(await martillo('bid', id, '80', '--as', 'ada').ended).toMatchObject({ code: 0 })
    const kept = readdirSync(join(config, 'martillo'))
    expect(kept, 'three bids, and that there are some in this auction').toHaveLength(4)
    const texts = kept.map((name) => readFileSync(join(config, 'martillo', name), 'utf8')).join('')
    for (const amount of ['7000', '8000', '9050']) expect(texts).toContain(amount)
    for (const name of kept) expect(statSync(join(config, 'martillo', name)).mode & 0o777).toBe(0o600)

    const revealing = ['ada', 'bob'].map((name) => martillo('reveal-bid', id, '--as', name))
    for (const one of revealing) await until('it waits', () => one.stderr().includes('waiting for the close'))
    await close(id)
    const [ada, bob] = await Promise.all(revealing.map(({ ended }) => ended))
    expect(ada).toMatchObject({ code: 0, stdout: expect.stringContaining('80') })
    expect(bob).toMatchObject({ code: 0, stdout: expect.stringContaining('90.50') })
    expect(await martillo('reveal-bid', id, '--as', 'bob').ended).toMatchObject({ code: 1 })
  })

  it('COMMIT8: a bid that was made elsewhere is not guessed, and one that cannot be kept is not sent', async () => {
    const id = await create()
    const nowhere = ['--keep', join(house.dataDir, 'operator.token')]
    expect(await martillo('bid', id, '70', ...nowhere).ended).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('was not sent'),
    })
    expect(await martillo('bid', id, '70', '--quantity', '2').ended).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('multi-unit'),
    })
    expect(await martillo('bid', id, '70').ended).toMatchObject({ code: 0 })
    await close(id)
    expect(await martillo('reveal-bid', id, '--keep', folder.path).ended).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('placed on another machine'),
    })
    expect(await martillo('reveal-bid', id).ended).toMatchObject({ code: 0 })
  })
})
