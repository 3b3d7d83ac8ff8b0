/** The error codes after which a frame may be sent again. In a file of their own, they keep the titles out of a bidder's download. */
import { hasOwn } from '../values/built-ins.ts'
import type { FrameErrorCode, frameErrors } from './frame-errors.ts'

type Retried = {
  [Code in FrameErrorCode]: (typeof frameErrors)[Code]['retry'] extends true ? Code : never
}[FrameErrorCode]

/** The type keeps this list in sync with the table. */
const retried: Readonly<Record<Retried, true>> = {
  rate_limited: true,
  unavailable: true,
  outcome_unknown: true,
  overloaded: true,
  draining: true,
  internal: true,
}

/** Whether a frame that got this error code may be retried. False for a code that this version does not know. */
export const isRetried = (code: string): boolean => hasOwn(retried, code)
