/** Loads data for a component, and shows the wait and the failure. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { messageOf } from '../errors.ts'
import { t } from '../text.ts'
import { useLotApp } from './app-context.ts'

export interface Load<Data> {
  /** The last result. It stays during a reload, so that the page does not jump. */
  readonly data: Data | undefined
  readonly error: string | undefined
  /** Resolves when `data` or `error` is at least as new as this call. */
  reload(): Promise<void>
}

/** Calls `load` at first and whenever `inputs` change. If calls overlap, the latest one counts. */
export function useLoad<Data>(load: () => Promise<Data>, inputs: readonly unknown[] = []): Load<Data> {
  const state = useSignal<{ readonly data?: Data; readonly error?: string }>({})
  const latest = useRef({ load, turn: 0, done: Promise.resolve() }).current
  latest.load = load

  async function read(): Promise<void> {
    const turn = ++latest.turn
    const next = await latest.load().then(
      (data) => ({ data }),
      (error: unknown) => ({ error: messageOf(error) }),
    )
    if (turn === latest.turn) state.value = next
    else await latest.done
  }

  function reload(): Promise<void> {
    latest.done = read()
    return latest.done
  }

  useLayoutEffect(() => void reload(), [...inputs])
  return { data: state.value.data, error: state.value.error, reload }
}

interface LoadedProps<Data> {
  /** The result of `useLive` or `useSnapshot`. */
  readonly from: {
    readonly data: Data | undefined
    readonly error: string | undefined
    retake?(): Promise<void>
  }
  readonly children: (data: Data) => ComponentChildren
}

export function Loaded<Data>({ from, children }: LoadedProps<Data>): ComponentChildren {
  const { live } = useLotApp()
  if (from.error !== undefined)
    return (
      <div class="actions">
        <p class="fault" role="alert">
          {from.error}
        </p>
        <button
          type="button"
          class="button"
          onClick={() => void (from.retake?.() ?? live.sync())}
        >{t`Try again`}</button>
      </div>
    )
  return from.data === undefined ? <p class="hint" aria-busy="true">{t`Loading…`}</p> : children(from.data)
}
