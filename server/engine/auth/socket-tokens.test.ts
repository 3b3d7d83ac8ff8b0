import { expect, test, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import type { Holder } from '../limits/budget.ts'
import type { Admission } from './admission.ts'
import type { Tokens } from './auth.ts'
import { SocketTokens } from './socket-tokens.ts'

test('AUTH19 no token of a returning room waits for the scheduler', () => {
  const clock = new ManualClock()
  const verify = vi.fn()
  const socketTokens = new SocketTokens({
    admission: { heldBytes: { hold: () => false } } as unknown as Admission,
    clock,
    scheduler: new Scheduler({ clock }),
    tokens: { verify } as unknown as Tokens,
  })

  for (let at = 0; at < 5_000; at++) void socketTokens.verify(`token-${at}`, { key: 'venue' } as Holder)
  expect(verify).toHaveBeenCalledTimes(5_000)
})
