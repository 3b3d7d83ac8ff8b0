import { join } from 'node:path'
import { expect, test } from 'vitest'
import { folderForTest } from '../../tests/support/backups.ts'
import { keepAccountInFile } from '../certificates/account.ts'
import { shareAccount } from './certificates.ts'
import type { RunningMember } from './running-member.ts'

const createAccount = (name: string) => ({
  accountKey: `key of ${name}`,
  accountUrl: `https://ca.test/${name}`,
})

/** Three members with one record. `open` gives the store of a further one of them. */
function openCluster() {
  const file = { nextNodeId: 4, members: [1, 2, 3] }
  const part = {
    value: undefined as unknown,
    read: async () => part.value,
    async change(edit: (value: unknown) => unknown) {
      part.value = edit(part.value)
      return part.value
    },
  }
  const member = { file, share: () => part } as unknown as RunningMember

  function open(directoryUrl = 'https://ca.test/dir') {
    const own = keepAccountInFile(join(folderForTest(), 'account.json'))
    return { own, shared: shareAccount(member, directoryUrl, own) }
  }
  return { file, open }
}

test("MEMBERS15 the first server's account becomes that of all members, until one is removed", async () => {
  const { file, open } = openCluster()
  const first = open()
  await first.own.save(createAccount('first'))

  expect(await first.shared.load()).toEqual(createAccount('first'))
  expect(await open().shared.load()).toEqual(createAccount('first'))
  expect(await open('https://staging.test/dir').shared.load()).toBeUndefined()

  file.members.pop()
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
