import { expect, test } from 'vitest'
import { mailKinds } from './mail-kinds.ts'
import { type Addressee, type Circumstances, findObstacle } from './message-obstacles.ts'

const mobile = { consent: {} }
const usual: Addressee = { emailStatus: 'verified', interestNotices: true, mobile }

const states: Readonly<Record<string, readonly [Addressee, Circumstances?]>> = {
  usual: [usual],
  no_address: [{}],
  removed: [{ emailStatus: 'verified', isRetained: true }],
  unverified: [{ ...usual, emailStatus: 'unverified' }],
  unsubscribed: [{ ...usual, mailOptOut: true, mobile: { ...mobile, stop: 'STOP' } }],
  no_interests: [{ emailStatus: 'verified', mobile }],
  refused: [{ ...usual, isAddressRefused: true, mobile: { ...mobile, failure: 'number' } }],
  refused_retry: [{ ...usual, isAddressRefused: true }, { isRetry: true }],
  blocked: [usual, { isBlocked: true }],
  interrupted: [usual, { hasNewClose: true }],
  mailed: [usual, { isMailed: true }],
}

test('NOTICE8 each kind goes on each channel to the people in the recorded states', async () => {
  const lines = mailKinds.flatMap((kind) =>
    (['mail', 'text', 'push'] as const).map((channel) => {
      const reached = Object.entries(states).filter(
        ([, [person, circumstances]]) => findObstacle(kind, channel, person, circumstances) === undefined,
      )
      return `${kind} ${channel}: ${reached.map(([name]) => name).join(' ') || 'nobody'}\n`
    }),
  )
  await expect(lines.join('')).toMatchFileSnapshot('testdata/message-decisions.txt')
})
