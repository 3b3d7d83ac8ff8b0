import { expect, it, onTestFinished } from 'vitest'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb } from './testing/harness.ts'

it('ENDPOINT1 to ENDPOINT3 webhooks of a buyer are made, listed, renewed and removed from the command line', async () => {
  const house = await TestHouse.open({ webhookSecretOf: (signer) => `whsec_${signer}` })
  onTestFinished(() => house.close())
  const { id, token } = (await house.ask('/buyers', { body: { name: 'Ada' } })).body as Record<string, string>
  const run = async (...args: readonly string[]) => {
    const [verb = '', ...rest] = args
    const common = ['--buyer', String(id), '--url', house.server.url, '--token', String(token)]
    return await startVerb(['endpoint', verb, ...rest, ...common]).ended
  }
  const made = await run('set', 'shop', '--endpoint', 'https://shop.example/hook', '--kind', 'won_auction')
  expect(made).toMatchObject({ code: 0, stderr: '' })
  expect(made.stdout).toContain(`whsec_${id}/shop/1`)
  expect((await run('list')).stdout).toMatch(/shop +WON_AUCTION +https:\/\/shop\.example\/hook/)
  expect((await run('rotate', 'shop', '--former-for', '2h')).stdout).toContain(`whsec_${id}/shop/2`)
  expect(await run('set', 'shop', '--endpoint', 'https://shop.example/', '--kind', 'lost')).toMatchObject({
    code: 2,
  })
  expect(await run('remove', 'shop')).toMatchObject({ code: 0 })
  expect((await run('list')).stdout).toContain('no additional webhooks')
})
