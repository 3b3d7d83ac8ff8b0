/** The readiness checks of the outside services whose calls `OutsideCalls` records. Source: docs/internals/spec.md SERVICE7. */
import type { ServiceState, WatchedService } from '../../../lib/runtime/outside-calls.ts'
import type { ReadinessCheck } from '../../../protocol/operating/readiness.ts'

/** A fault is mailed to the operators. A webhook belongs to its buyer, so it must not be able to cause that. */
const effects: Record<WatchedService, readonly [state: 'fault' | 'warning', effect: string]> = {
  queue: ['fault', 'notifications wait for the queue'],
  pictures: ['fault', 'the bucket fails, so pictures cannot be uploaded or shown'],
  'identity provider': ['fault', 'its users may be unable to sign in'],
  webhooks: ['warning', 'a webhook or a push service has failed'],
  'log collector': ['warning', 'log lines are not reaching it'],
  'trace collector': ['warning', 'traces are not reaching it'],
  'log peers': ['warning', 'searches leave out the log of another process'],
  'backup download': ['warning', 'the last download failed'],
  reports: ['warning', 'the last report failed'],
}

export function checkOutsideService({ isStale, reason, service: name }: ServiceState): ReadinessCheck {
  if (reason === undefined)
    return { name, state: 'well', code: 'outside_working', text: 'no call is failing', detail: '' }

  if (isStale) {
    const text = `the last call failed, over an hour ago: ${reason}`
    return { name, state: 'warning', code: 'outside_unknown', text, detail: reason }
  }

  const [state, effect] = effects[name]
  const code = `${name.replace(' ', '_')}_failing`
  return { name, state, code, text: `${effect}: ${reason}`, detail: reason }
}
