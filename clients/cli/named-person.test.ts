import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb } from './testing/harness.ts'

let house: TestHouse
beforeAll(async () => {
  house = await TestHouse.open({ clock: systemClock })
})
afterAll(() => house.close())

const run = (argv: string[], answer?: string) =>
  startVerb(
    [...argv, '--token', house.operatorToken, '--url', house.server.url],
    {},
    answer === undefined ? undefined : async () => answer,
  ).ended

const commands = [
  ['buyer', 'block'],
  ['buyer', 'unblock'],
  ['buyer', 'remove'],
  ['buyer', 'finish-erasure'],
  ['buyer', 'export'],
  ['revoke', '--subject'],
]

const listBlocked = async () =>
  (await house.call(house.operatorToken, 'listBlocked')).blocked.map((one) => one.bidderId)

test('NAMED5 the commands say whom an address matched, and what an erasure leaves', async () => {
  const operator = house.operatorToken
  const email = 'ada@example.org'
  const { id, token } = await house.call(undefined, 'registerBuyer', { body: { name: 'Ada', email } })
  const sale = await house.call(operator, 'createSale', { body: { title: 'Rugs' } })
  await house.ask(`/sales/${sale.id}/paddle`, { token, body: {} })
  const line = { bidderId: id, kind: 'shipping', description: 'Transport', amount: 500 }
  await house.ask(`/sales/${sale.id}/invoice-lines`, { token: operator, body: line })
  await house.ask(`/sales/${sale.id}/invoices`, { token: operator, body: {} })

  expect((await run(['buyer', 'block', email], 'y')).stdout).toBe(`blocked Ada (${id}) in all sales\n`)
  expect((await run(['revoke', '--subject', email], 'y')).stdout).toBe(`revoked the tokens of Ada (${id})\n`)
  expect(JSON.parse((await run(['buyer', 'export', email], 'y')).stdout)).toMatchObject({ id, name: 'Ada' })

  const [removed, invoices, unpaid] = (await run(['buyer', 'remove', email], 'y')).stdout.split('\n')
  expect(removed).toBe(`removed Ada (${id})`)
  expect(invoices).toMatch(/keep the name and postal address until 20\d\d-/)
  expect(unpaid).toContain('until nothing is unpaid')

  expect(await run(['buyer', 'finish-erasure', email], 'y')).toMatchObject({ code: 0 })
  expect(await run(['buyer', 'finish-erasure', id])).toMatchObject({ code: 0 })
  expect((await house.call(operator, 'listErasures')).erasures).toEqual([])
})

test('NAMED5 an address that matches nobody is blocked only on request, and is never erased', async () => {
  for (const argv of commands)
    expect(await run([...argv, 'no@example.org']), argv.join(' ')).toMatchObject({ code: 1, stdout: '' })
  for (const verb of ['remove', 'finish-erasure'])
    expect(await run(['buyer', verb, 'mistyped'])).toMatchObject({ code: 1, stdout: '' })
  expect(await run(['buyer', 'block', 'no@example.org'], 'n')).toMatchObject({ code: 1 })
  expect(await listBlocked()).not.toContain('no@example.org')

  await run(['buyer', 'block', 'asked@example.org'], 'y')
  await run(['buyer', 'block', 'told@example.org', '--as-id'])
  await house.call(undefined, 'registerBuyer', { body: { name: 'Plain Jane' } })
  expect((await run(['buyer', 'block', 'plain'])).stderr).toMatch(/as an id.*Plain Jane/)
  expect(await listBlocked()).toEqual(
    expect.arrayContaining(['asked@example.org', 'told@example.org', 'plain']),
  )
})

test('NAMED5 a script never acts on somebody who only has the text as an address', async () => {
  const email = 'cy@example.org'
  const { id, token } = await house.call(undefined, 'registerBuyer', { body: { name: 'Cy', email } })

  for (const argv of commands)
    expect(await run([...argv, email]), argv.join(' ')).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining(`give the id ${id}`),
    })
  expect(await run(['buyer', 'remove', email], 'n')).toMatchObject({ code: 1 })
  expect(await house.call(token, 'showBuyer', { id })).toMatchObject({ name: 'Cy' })
  expect(await listBlocked()).not.toContain(id)
})

test('NAMED5 a script needs no option for an id on record that looks like an address', async () => {
  const id = 'di@example.org'
  await house.call(await house.tokenFor(id, 'bidder'), 'registerBuyer', { body: { name: 'Di' } })

  for (const argv of commands.filter(([, verb]) => verb !== 'export'))
    expect(await run([...argv, id]), argv.join(' ')).toMatchObject({ code: 0 })
})

test('NAMED5 --as-id blocks the id, and not the person who has it as an address', async () => {
  const email = 'shared@example.org'
  const { id } = await house.call(undefined, 'registerBuyer', { body: { name: 'Bo', email } })

  await run(['buyer', 'block', email, '--as-id'])
  expect(await listBlocked()).toContain(email)
  expect(await listBlocked()).not.toContain(id)
})

test('NAMED1 revoking an address ends the tokens of its owner, and those that were issued to the address', async () => {
  const email = 'eva@example.org'
  const seller = await house.plainTokenFor(email, 'seller')
  const buyer = await house.call(undefined, 'registerBuyer', { body: { name: 'Eva', email } })

  expect((await run(['revoke', '--subject', email])).stderr).toContain('add --as-id')
  expect(await run(['revoke', '--subject', email], 'y')).toMatchObject({ code: 0 })
  for (const token of [seller, buyer.token]) expect((await house.ask('/sales', { token })).status).toBe(401)
})

test('NAMED2 unblocking an address that matches nobody says so', async () => {
  const { code, stderr } = await run(['buyer', 'unblock', 'none@example.org', '--as-id'])
  expect(code).toBe(1)
  expect(stderr).toContain('nobody has this id, e-mail address')
})

test('PERMIT16 revoking a backend names the changes that stay', async () => {
  await house.call(house.operatorToken, 'issueToken', { body: { subject: 'shop', roles: ['backend'] } })
  expect((await run(['revoke', '--subject', 'shop'])).stdout).toContain('e-mail addresses and phone numbers')
})
