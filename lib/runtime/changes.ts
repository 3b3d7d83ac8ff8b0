/**
 * Follows what is kept in files, and takes what was changed into use.
 *
 * How it is read, and what is done with it, the caller says. Invariant: a value that cannot be read or taken never
 * replaces the one in use, and is reported once, not at every look. One look runs at a time. Source: docs/reference/spec.md TLS2, PEER24, AUTH17.
 */
import { isDeepStrictEqual } from 'node:util'
import type { CancelTimer, Clock } from './clock.ts'

/** How often a file is looked at. */
const lookMs = 1000

export interface Changes<Value> {
  readonly clock: Clock
  /** Reads it anew. Rejects where it cannot be used. */
  readonly read: () => Promise<Value>
  /** Takes a value that is not the one in use. */
  readonly take: (value: Value) => void | Promise<void>
  /** Called once for each change to something that cannot be used. */
  readonly refused: (error: Error) => void
}

/** Looks every second, beginning with the value in use. Returns what ends it; nothing is taken after that. */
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
