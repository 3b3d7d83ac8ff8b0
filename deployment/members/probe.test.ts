import { expect, test } from 'vitest'
import { listenWithKeys } from '../../lib/wire/psk.ts'
import { formatAddress } from '../../lib/wire/stream.ts'
import type { MemberFile } from './member-file.ts'
import { listRunning } from './probe.ts'

test('MEMBERS8: a member that refuses the key of an outdated folder counts as running', async () => {
  const other = await listenWithKeys(
    { host: '127.0.0.1', port: 0 },
    { identify: () => undefined, accept: () => expect.unreachable() },
  )
  const file = {
    nodeId: 1,
    keys: [Buffer.alloc(32, 1).toString('base64url')],
    members: [{ nodeId: 2, address: formatAddress(other.address) }],
  } as MemberFile

  const running = await listRunning(file)
  await other.close()
  expect(running).toEqual(['member-2'])
  expect(await listRunning(file)).toEqual([])
})
