/** Sends every write twice under one key, as a client does when the first response is lost. */
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { unkeyedWrites } from '../../../protocol/http/unkeyed-writes.ts'
import { AccessServer, type Caller } from './testing/access-server.ts'
import { rows } from './testing/requests.ts'
import { Scene } from './testing/scene.ts'

const server = new AccessServer()
beforeAll(() => server.start())
afterAll(() => server.stop())

const senders: readonly Caller[] = ['operator', 'buyer', 'anonymous']

/** The first response held the only copy of a secret or a file. So the resend makes another, which the audit log records. */
const reissuing = /^(create\w+SignInLink|createDeviceLink|inviteStaff|issueToken|downloadBackup)\b/

/** Clients do not resend these, because release 0.13.0 would mail them again. */
const mailing = /\/(invitation|send)$/

function countChanges(): readonly number[] {
  const { eventsMade, outboxEntriesMade, requestsMade } = server.cluster.state.group
  return [eventsMade, outboxEntriesMade, requestsMade]
}

test('CLIENT14 a write that is sent again under its key succeeds again, and changes nothing', async () => {
  let checked = 0
  for (const { build, label, operation } of rows) {
    const { method } = operation
    const isUnkeyed = unkeyedWrites.test(operation.path) && !mailing.test(operation.path)
    if (method === 'GET' || isUnkeyed || reissuing.test(label)) continue
    const { body, path } = await build(new Scene(server))
    for (const caller of senders) {
      const key = randomUUID()
      const { status } = await server.send(caller, method, path, body, key)
      if (status >= 400) continue
      const before = countChanges()
      const again = await server.send(caller, method, path, body, key)
      expect.soft([again.status, ...countChanges()], label).toEqual([status, ...before])
      checked += 1
      break
    }
  }
  expect(checked).toBeGreaterThan(100)
})
