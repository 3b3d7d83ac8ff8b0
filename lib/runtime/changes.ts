/**
 * Polls a value that is kept in files, such as a certificate, and reloads it when it changes.
 *
 * A value that cannot be read or applied never replaces the one in use, and its error is reported once, not
 * at every poll. Polls never overlap.
 *
 * Source: docs/internals/spec.md TLS2, PEER24, AUTH17.
 */
import { isDeepStrictEqual } from 'node:util'
import type { CancelTimer, Clock } from './clock.ts'

/** The polling interval. */
const lookMs = 1000

export interface Changes<Value> {
  readonly clock: Clock
  /** Reads the current value. Rejects if it is unusable. */
  readonly read: () => Promise<Value>
  /** Applies a value that differs from the one in use. */
  readonly take: (value: Value) => void | Promise<void>
  /** Called once for each distinct error in reading or applying the value. */
  readonly refused: (error: Error) => void
}

/** Polls every second for changes from `inUse`. Returns a function that stops the polling. */
export function followChanges<Value>(
  inUse: Value,
  { clock, read, take, refused }: Changes<Value>,
): () => void {
  let known = inUse
  let lastFault = ''
  let hasEnded = false
  let cancel: CancelTimer = () => undefined
  const look = async (): Promise<void> => {
    try {
      const next = await read()
      if (!hasEnded && !isDeepStrictEqual(next, known)) {
        await take(next)
        known = next
      }
      lastFault = ''
    } catch (error) {
      const { message } = error as Error
      if (message !== lastFault) refused(error as Error)
      lastFault = message
    }
  }
  const again = (): void => {
    if (hasEnded) return
    cancel = clock.setTimer(lookMs, () => void look().finally(again))
  }
  again()
  return () => {
    hasEnded = true
    cancel()
  }
}
