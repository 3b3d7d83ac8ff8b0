import { expect, test } from 'vitest'
import { type MemberAdmin, memberHandlers } from './member-routes.ts'

test('BACKUP11 the list of a replaced cluster does not promise that bidding goes on', async () => {
  const healthy = { isMember: true, canLose: 1, members: [] }
  const members = { list: async () => healthy } as unknown as MemberAdmin
  const list = async (reason?: 'replaced') =>
    JSON.parse(String((await memberHandlers({ members, drill: { reason } }).listMembers()).body))

  expect(await list()).toEqual(healthy)
  expect(await list('replaced')).toEqual({ ...healthy, canLose: 0, isReplaced: true })
})
