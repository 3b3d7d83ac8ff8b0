import { expect, onTestFinished, test } from 'vitest'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb } from './testing/harness.ts'

test('CONSIGN12: a new code asks whether the lots follow, and a script must say so', async () => {
  const house = await TestHouse.open()
  onTestFinished(() => house.close())
  const token = house.operatorToken
  const env = { MARTILLO_URL: house.server.url, MARTILLO_TOKEN: token }
  const run = (line: string, answer?: string) =>
    startVerb(line.split(' '), env, answer === undefined ? undefined : async () => answer).ended

  await run('consignor add --name Eve --code 21 --commission 10%')
  const { id } = (await house.ask('/sales', { token, body: { title: 'Farm sale' } })).body
  const terms = { title: 'A clock', openingBid: 1_000, durationMs: 600_000, private: { consignor: '21' } }
  for (const lot of ['1', '2']) await house.ask(`/sales/${id}/lots`, { token, body: { ...terms, lot } })
  async function expectTexts(...texts: string[]): Promise<void> {
    for (const [at, consignor] of texts.entries())
      expect((await house.ask(`/auctions/${id}:${at + 1}/terms`, { token })).body['private']).toEqual({
        consignor,
      })
  }

  for (const answer of [undefined, '']) {
    const { code, stderr } = await run('consignor edit Eve --code 12', answer)
    expect(code).toBe(2)
    expect(stderr).toContain(`${id}:2`)
    expect(stderr).toContain('--lots-follow')
  }
  await expectTexts('21', '21')

  expect((await run('consignor edit Eve --code 12', 'yes')).code).toBe(0)
  await expectTexts('12', '12')
  expect((await run(`consignor edit Eve --code 13 --lots-follow ${id}:2`)).code).toBe(0)
  await expectTexts('12', '13')
  expect((await run('consignor edit Eve --code 14 --lots-follow no')).code).toBe(0)
  await expectTexts('12', '13')
})
