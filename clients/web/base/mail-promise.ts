/**
 * Lets a page promise a message only if it can be sent. `scripts/lint/mail-promises.test.ts` finds a promise that does not
 * pass through here. Source: docs/internals/spec.md REACH4.
 */
import type { ReachBody } from '../../../protocol/office/reach.ts'
import { callRoute } from '../../core/api/call.ts'
import { sendsMail } from './organisation.ts'
import { useLotApp } from './ui/app-context.ts'
import { useLive } from './ui/use-live.ts'

/** For mail to other people, or to an address that the reader has yet to give. */
export const promiseMail = (promise: string, otherwise = ''): string =>
  sendsMail.value ? promise : otherwise

/** How alerts reach the reader. Undefined until that is known, and for a visitor. */
export function useOwnReach(): ReachBody | undefined {
  const id = useLotApp().identity?.id
  return useLive(
    async (http) => (id === undefined ? undefined : callRoute(http, 'GET /buyers/:id/reach', { id })),
    [id],
  ).data
}

/** For mail to the reader, who needs a confirmed address that has not bounced. */
export const promiseOwnMail = (promise: string, reach: ReachBody | undefined, otherwise = ''): string =>
  reach?.channel === 'email' ? promise : otherwise

/** For an alert to the reader that may also go by push or to a webhook. */
export const promiseAlerts = (promise: string, reach: ReachBody | undefined, otherwise = ''): string =>
  reach?.channel === undefined || reach.channel === 'text' ? otherwise : promise
