import { expect, it } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import type { MemberView } from '../replica/membership.ts'
import { membershipAdmin } from './membership-admin.ts'

it('MEMBER4: a leader says who the members are when it has applied what was committed before it', async () => {
  const second: MemberView = { nodeId: 2, role: 'voter', isActive: true, matchIndex: 7 }
  const status = { isLeader: true, ready: false }
  const replica = {
    status: () => status as never,
    members: () => [second],
    addresses: new Map(),
    confirmSetAside: () => undefined,
    change: async () => ({ ok: true }) as const,
  }
  const admin = membershipAdmin({ nodeId: 1, replicaOf: () => replica, incarnationOf: () => undefined })
  const zero = 0 as GroupId
  expect(admin.members(zero)).toBeUndefined()
  expect(await admin.change(zero, { type: 'remove', nodeId: 2 })).toBeUndefined()
  status.ready = true
  expect(admin.members(zero)).toEqual([{ ...second, address: { host: '', port: 0 } }])
  expect(await admin.change(zero, { type: 'remove', nodeId: 2 })).toEqual({ ok: true })
  const added = { type: 'add', nodeId: 3, host: 'h', port: 1 } as const
  expect(await admin.change(zero, added)).toMatchObject({ ok: false, code: 'not_connected' })
})
