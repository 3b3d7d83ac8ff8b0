/**
 * Keeps what the user typed apart from the stored values.
 *
 * Only edited fields are sent. When someone else saves first, the same edits are laid over the newer values, so neither
 * person's work is lost.
 */
import { useSignal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { RequestId } from '../../../protocol/ids.ts'
import { newId, ProblemError } from '../../core/index.ts'
import type { Bound } from '../base/ui/form.tsx'
import { unsavedForms } from '../base/unsaved.ts'

export const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other)

/** Returns the fields of `values` that differ from `stored`. */
export function findChanges<Values extends object>(stored: Values, values: Partial<Values>): Partial<Values> {
  const changed = Object.entries(values).filter(
    ([name, value]) => !isSame(value, stored[name as keyof Values]),
  )
  return Object.fromEntries(changed) as Partial<Values>
}

export const isEmpty = (fields: object): boolean => Object.keys(fields).length === 0

export const isConflict = (error: unknown): boolean =>
  error instanceof ProblemError && error.problem.code === 'state_changed'

/** Asks before the page is left while `isUnsaved`. The returned function stops that before the next render. */
export function useLeaveWarning(isUnsaved: boolean): () => void {
  const form = useRef({}).current
  useLayoutEffect(() => {
    if (!isUnsaved) return
    const warn = (event: Event): void => event.preventDefault()
    unsavedForms.add(form)
    window.addEventListener('beforeunload', warn)
    return () => {
      unsavedForms.delete(form)
      window.removeEventListener('beforeunload', warn)
    }
  }, [isUnsaved])
  return () => void unsavedForms.delete(form)
}

export interface Edits<Values> {
  /** The stored values with the edits laid over them. */
  readonly values: Values
  readonly changes: Partial<Values>
  bind<Name extends keyof Values>(name: Name): Bound<Values[Name]>
  /** Forgets the edits, after they were saved. */
  clear(): void
}

/** `unsaved` is kept up to date for a dialog around the form. `first` has edits that were made earlier. */
export function useEdits<Values extends object>(
  stored: Values,
  unsaved?: Bound<boolean>,
  first: Partial<Values> = {},
): Edits<Values> {
  const typed = useSignal(findChanges(stored, first))
  const changes = findChanges(stored, typed.value)
  const stopWarning = useLeaveWarning(!isEmpty(changes))
  if (unsaved !== undefined) unsaved.value = !isEmpty(changes)
  return {
    values: { ...stored, ...changes },
    changes,
    bind: (name) => ({
      get value() {
        return { ...stored, ...typed.value }[name]
      },
      set value(next) {
        typed.value = findChanges(stored, { ...typed.value, [name]: next })
      },
    }),
    clear() {
      typed.value = {}
      stopWarning()
    },
  }
}

/** Sends a request with the same idempotency key until its content changes or the server has responded. */
export function useCreateOnce(): <Result>(
  body: object,
  send: (key: RequestId) => Promise<Result>,
) => Promise<Result> {
  const last = useRef<{ readonly body: object; readonly key: RequestId } | undefined>(undefined)
  return async (body, send) => {
    if (last.current === undefined || !isSame(last.current.body, body))
      last.current = { body, key: newId() as RequestId }
    try {
      const result = await send(last.current.key)
      last.current = undefined
      return result
    } catch (error) {
      if (error instanceof ProblemError && error.problem.status < 500) last.current = undefined
      throw error
    }
  }
}
