import { afterEach, expect, it, vi } from 'vitest'
import type { Problem } from '../../../protocol/http/problems.ts'
import { ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import type { IdentityStore } from '../base/identity.ts'
import { keepSignedIn } from './renewal.ts'

afterEach(() => vi.unstubAllGlobals())

const missing = new ProblemError({ code: 'not_found', status: 404, title: 'Not found' } as Problem)

it.each([
  ['has a record', async () => ({ name: 'Ann Lee' }), 'Ann Lee'],
  ['has been erased', () => Promise.reject(missing), undefined],
])('PERSON4 a page under a merged id starts again as the person, who %s', async (_, buyer, name) => {
  vi.stubGlobal('window', globalThis)
  vi.stubGlobal('location', { hash: '#/bids' })
  const identity = { id: 'merged', token: 'old', name: 'Ann', issuedAtMs: 0, expiresAtMs: 1_000 }
  const signIn = vi.fn()
  const app = {
    identity,
    session: { subject: 'kept', isLive: true, serverNowMs: () => 0 },
    http: { renewToken: async () => ({ subject: 'kept', token: 'new' }), buyer },
    signIn,
  }

  const stop = keepSignedIn(app as unknown as App, { read: () => identity } as unknown as IdentityStore)
  await expect.poll(() => signIn.mock.calls).toEqual([['new', name, '#/bids']])
  stop()
})
