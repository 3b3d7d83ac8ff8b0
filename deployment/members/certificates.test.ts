import { join } from 'node:path'
import { expect, test } from 'vitest'
import { folderForTest } from '../../tests/support/backups.ts'
import { keepAccountInFile } from '../certificates/account.ts'
import { rosterPart } from './roster.ts'
import type { RunningMember } from './running-member.ts'
import { SharedAccounts } from './shared-accounts.ts'

const createAccount = (name: string) => ({
  accountKey: `key of ${name}`,
  accountUrl: `https://ca.test/${name}`,
})

/** Three members with one record. `open` gives the store of a further one of them. */
function openCluster() {
  const roster = { keyRemovals: 0, nextNodeId: 4, members: [1, 2, 3] }
  const part = {
    value: undefined as unknown,
    read: async () => part.value,
    async change(edit: (value: unknown) => unknown) {
      part.value = edit(part.value)
      return part.value
    },
  }
  const member = {
    share: (name: string) => (name === rosterPart ? { value: roster } : part),
  } as unknown as RunningMember

  function open(directoryUrl = 'https://ca.test/dir') {
    const own = keepAccountInFile(join(folderForTest(), 'account.json'))
    return { own, shared: new SharedAccounts(member, directoryUrl, own) }
  }
  return { roster, open }
}

test("MEMBERS15 the first server's account becomes that of all members, until one is removed", async () => {
  const { roster, open } = openCluster()
  const first = open()
  await first.own.save(createAccount('first'))

  expect(await first.shared.load()).toEqual(createAccount('first'))
  expect(await open().shared.load()).toEqual(createAccount('first'))
  expect(await open('https://staging.test/dir').shared.load()).toBeUndefined()

  roster.members.pop()
  expect(await first.shared.load()).toBeUndefined()
  await open().shared.save(createAccount('second'))
  expect(await first.shared.load()).toEqual(createAccount('second'))
})

test('MEMBERS15 members that register together keep one account, and forget only a refused one', async () => {
  const { open } = openCluster()
  await open().shared.save(createAccount('first'))
  const { shared } = open()

  expect(await shared.save(createAccount('second'))).toEqual(createAccount('first'))
  await shared.forget(createAccount('second'))
  expect(await shared.load()).toEqual(createAccount('first'))

  await shared.forget(createAccount('first'))
  expect(await shared.load()).toBeUndefined()
})

test('MEMBERS15 every account that a removed member may know is deactivated, also after a failure', async () => {
  const { open, roster } = openCluster()
  const { shared } = open()
  async function retire(succeeds: boolean): Promise<string[]> {
    const asked: string[] = []
    await shared.retire(async (directoryUrl, { accountKey }) => {
      expect(directoryUrl).toBe('https://ca.test/dir')
      asked.push(accountKey)
      return succeeds
    })
    return asked.sort()
  }
  await shared.save(createAccount('all'))
  const first = open()
  await first.own.save(createAccount('first'))
  await first.shared.shareOwn()
  expect(await retire(true)).toEqual([])

  roster.members.shift()
  await retire(false)
  await shared.save(createAccount('interim'))
  expect(await retire(true)).toEqual(['key of all', 'key of first'])

  roster.keyRemovals = 1
  await shared.save(createAccount('new'))
  expect(await retire(true)).toEqual(['key of interim'])
  expect(await shared.load()).toEqual(createAccount('new'))
})
