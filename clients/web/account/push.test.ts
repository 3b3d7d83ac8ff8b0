import { afterAll, expect, test, vi } from 'vitest'
import { ClientError, ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { localStore } from '../base/storage.ts'

const scope = 'https://auctions.example/'
const unsubscribe = vi.fn()
const worker = {
  scope,
  pushManager: { getSubscription: async () => ({ endpoint: 'https://push.example/1', unsubscribe }) },
  getNotifications: async () => [],
}
vi.stubGlobal('location', { href: scope })
vi.stubGlobal('window', { PushManager: {} })
vi.stubGlobal('navigator', { serviceWorker: { getRegistration: async () => worker } })
afterAll(() => void vi.unstubAllGlobals())
const { dropOthersPush } = await import('./push.ts')

const offline = new ClientError('unreachable', 'no response')
const noBuyer = new ProblemError({ type: '/problems/not_found', title: 'No', status: 404, code: 'not_found' })

/** Ann opens a page, and the request for the account's subscriptions fails. */
function openPage(storedOwner: string | null, failure: Error): Promise<void> {
  unsubscribe.mockClear()
  localStore.setItem('martillo.push:/', storedOwner)
  const app = { identity: { id: 'ann' }, http: { endpoints: () => Promise.reject(failure) } }
  return dropOthersPush(app as unknown as App)
}

test('PUSH2 a lost request does not end a subscription from an earlier release', async () => {
  await expect(openPage(null, offline)).rejects.toBe(offline)
  expect(unsubscribe).not.toHaveBeenCalled()
})

test.each([
  ['another account turned it on, even without a connection', 'bob', offline],
  ['the present account is no buyer', null, noBuyer],
])('PUSH2 a subscription ends if %s', async (_, storedOwner, failure) => {
  await openPage(storedOwner, failure)
  expect(unsubscribe).toHaveBeenCalledOnce()
})
