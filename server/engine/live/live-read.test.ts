import { expect, test } from 'vitest'
import type { Match } from '../http/http.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import { LiveRead } from './live-read.ts'

test.each([
  ['a shared read keeps', [], 'a'],
  ['a read with cues forgets', ['ann'], undefined],
] as const)('%s its version during a run, and has none after a failure', async (_, cues, duringRun) => {
  const session = {} as SocketSession
  let status = 200
  const read = new LiveRead({
    key: '/sales',
    path: '/sales',
    match: { route: { id: 'listSales' } } as Match,
    plan: { audience: 'public', identity: undefined, cues },
    request: async () => ({ status, body: '{}', version: 'a', possiblyStale: false }),
  })
  await read.run(session)
  expect(read.settledVersion).toBe('a')

  status = 503
  const running = read.run(session)
  expect(read.settledVersion).toBe(duringRun)
  await running
  expect(read.settledVersion).toBeUndefined()
})
