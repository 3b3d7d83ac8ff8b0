import { afterEach, beforeEach, expect, test } from 'vitest'
import { FakeHouse } from './testing/fake-house.ts'
import { type Ran, startVerb, temporaryFolder } from './testing/harness.ts'

let home: ReturnType<typeof temporaryFolder>
let first: FakeHouse
let second: FakeHouse

beforeEach(async () => {
  home = temporaryFolder()
  first = await FakeHouse.open()
  second = await FakeHouse.open()
  first.otherUrls.push(second.url)
  for (const house of [first, second]) house.streams.set('account', [])
  // The auction `a1` has ended, so that `watch` exits.
  first.manage(first.create(), 'close')
})
afterEach(async () => {
  await first.close()
  await second.close()
  home.remove()
})

const runAsAda = (house: FakeHouse, command: string): Promise<Ran> =>
  startVerb([...command.split(' '), '--as', 'ada', '--url', house.url], { XDG_CONFIG_HOME: home.path }).ended

test.each(['bid a1 20', 'watch a1', 'stream account'])(
  'CLI5 the bidder that `%s` registers is used on the other servers too',
  async (command) => {
    expect((await runAsAda(first, command)).stderr).toContain('registered a bidder')
    for (const [token, subject] of first.tokens) second.tokens.set(token, subject)

    const { code, stderr } = await runAsAda(second, 'stream account')
    expect(stderr).not.toContain('registered a bidder')
    expect(code).toBe(0)
  },
)

test('CLI5 a command that needs only HTTP works where sockets are blocked', async () => {
  first.refusesSockets = true
  expect(await runAsAda(first, 'stream account')).toMatchObject({ code: 0 })
})
