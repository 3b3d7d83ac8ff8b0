import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

describe('sale and lot', () => {
  const folder = temporaryFolder()
  let house: TestHouse
  beforeAll(async () => {
    // The CLI counts down by the system clock.
    house = await TestHouse.open({ clock: systemClock })
  })
  afterAll(async () => {
    await house.close()
    folder.remove()
  })

  const martillo = (...argv: readonly string[]) =>
    startVerb(argv, {
      MARTILLO_URL: house.server.url,
      MARTILLO_DATA_DIR: folder.path,
      MARTILLO_TOKEN: house.operatorToken,
    }).ended

  it('records and lists deposits', async () => {
    const made = await martillo(
      'sale',
      'create',
      '--title',
      'Maps',
      '--currency',
      'EUR',
      '--deposit',
      '50:4',
      '--json',
    )
    const { id } = JSON.parse(made.stdout)
    await martillo('sale', 'admit', id, 'dora')
    const paid = await martillo('sale', 'deposit', id, 'dora', '75', '--reference', 'SEPA-1')
    expect(paid.stdout).toMatch(/limit +300\.00 EUR\ndeposit +75\.00 EUR/)
    const back = ['deposit', id, 'dora', '75', '--reference', 'SEPA-2', '--refunded'] as const
    expect(await martillo('sale', ...back, '--forfeited')).toMatchObject({ code: 2 })
    expect(await martillo('sale', ...back)).toMatchObject({ code: 0 })
    expect((await martillo('sale', 'deposits', id)).stdout).toMatch(/1 +dora +75\.00 EUR +refunded +SEPA-2/)
  })

  it('SALE12 a sale is made, filled from a file, led and exported', async () => {
    const charges = [
      '--premium',
      '0:25%,500:12.5%',
      '--tax',
      '20%',
      '--tax-on',
      'premium',
      '--fee',
      '1.50',
      '--closes-every',
      '45s',
    ]
    const made = await martillo(
      'sale',
      'create',
      '--title',
      'Clocks',
      '--currency',
      'EUR',
      ...charges,
      '--json',
    )
    expect(made).toMatchObject({ code: 0, stderr: '' })
    const { id } = JSON.parse(made.stdout)
    expect((await martillo('sale', 'show', id)).stdout).toMatch(
      /1,000.00 EUR costs 1,226.50 EUR[\s\S]*a lot every 45s/,
    )

    const file = join(folder.path, 'catalogue.csv')
    writeFileSync(file, 'lot,title,opening,wood\n2,"A clock, tall",10,oak\n1,Another,20.50,\n1,Third,5,\n')
    const refused = await martillo('sale', 'import', id, file)
    expect(refused.code).toBe(2)
    expect(refused.stderr).toContain('row 4, column A "lot": "1" is already the lot number of row 3')
    expect((await martillo('sale', 'show', id, '--json')).stdout).toContain('"lots":0')
    const catalogue = 'lot,title,opening,wood\n2,"A clock, tall",10,oak\n1,Another,20.50,\n'
    writeFileSync(file, catalogue)
    expect((await martillo('sale', 'import', id, file, '--dry-run')).stdout).toContain('2 lots are valid')
    const opensAt = new Date(Date.now() + 3_600_000).toISOString()
    // Run it twice, as a user would after an interruption.
    for (let time = 0; time < 2; time++)
      expect(
        await martillo('sale', 'import', id, file, '--opens-at', opensAt, '--public', 'wood'),
      ).toMatchObject({ code: 0 })

    const lots = (await martillo('sale', 'export', id, '--json')).stdout.trim().split('\n')
    const [first = 0, second = 0] = lots.map((lot) => JSON.parse(lot).closesAt)
    // In catalogue order, although the file has lot 2 first.
    expect(second - first).toBe(45_000)

    expect((await martillo('lot', 'open', `${id}:2`)).stdout).toContain('open, closes in 1h')
    expect(await martillo('sale', 'admit', id, 'ann', '--limit', '100')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/may owe at current prices +0\.00 EUR/),
    })
    const admit = async (...options: string[]) =>
      JSON.parse((await martillo('sale', 'admit', id, 'ann', '--json', ...options)).stdout).limit
    expect(await admit('--clear-limit')).not.toBe(10_000)
    await admit('--limit', '100')
    expect(await admit()).toBe(10_000)
    expect((await martillo('lot', 'ask', `${id}:2`, '15')).stdout).toContain('15.00 EUR')
    expect((await martillo('lot', 'bid', `${id}:2`, '1', '101')).stderr).toContain('owe more')
    expect((await martillo('lot', 'bid', `${id}:2`, '1', '40')).stdout).toContain('40.00 EUR by bidder-1')
    expect((await martillo('lot', 'retract', `${id}:2`, '--reason', 'a slip')).stdout).toContain('no bid yet')
    await martillo('lot', 'bid', `${id}:2`, '1', '30')
    expect(await martillo('lot', 'warn', `${id}:2`)).toMatchObject({ code: 0 })
    expect((await martillo('auction', 'close', `${id}:2`)).stdout).toContain('sold to bidder-1 for 30.00 EUR')
    const reopened = await martillo('lot', 'reopen', `${id}:2`, '--reason', 'a bid was not seen')
    expect(reopened.stdout).toContain('open, closes in 1h')
    await martillo('auction', 'close', `${id}:2`)
    const bill = (await martillo('sale', 'purchases', id)).stdout
    // 25% of 30.00 is 7.50, and 20% of that 1.50.
    expect(bill).toMatch(/2 +1 +ann +30\.00 EUR +7\.50 EUR +1\.50 EUR +1\.50 EUR +40\.50 EUR/)
    expect((await martillo('sale', 'purchases', id, '--paddle', '2')).stdout).toBe(
      'nothing has been sold yet\n',
    )
    const exported = (await martillo('sale', 'export', id)).stdout
    expect(exported).toBe(
      [
        'lot,title,opening,buynow,tags,wood,status,hammer,winner,paddle,name',
        '1,Another,20.50,,,,scheduled,,,,',
        '2,"A clock, tall",10.00,,,oak,sold,30.00,bidder-1,1,',
        '',
      ].join('\n'),
    )
    expect((await martillo('sale', 'remove', id)).code).toBe(1)
    expect((await martillo('sale', 'list')).stdout).toContain(id)
  })
})
