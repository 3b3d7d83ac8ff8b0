/** Loads a value that must hold still: a form's starting values, a preview, or an amount that is about to be confirmed. */

import { useSignal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { ClientError, type HouseHttp, ProblemError } from '../../../core/index.ts'
import { messageOf } from '../errors.ts'
import { useLotApp } from './app-context.ts'
import { noteOwnChange } from './own-changes.ts'

const retryMs = 3_000

export interface Snapshot<Data> {
  /** The last result. It stays while another is taken, so that the page does not jump. */
  readonly data: Data | undefined
  readonly error: string | undefined
  /** Resolves when `data` or `error` is at least as new as this call. */
  retake(): Promise<void>
}

const mayPass = (error: unknown): boolean =>
  error instanceof ClientError || (error instanceof ProblemError && error.problem.status >= 429)

/** Calls `load` at first, whenever `inputs` change, and again if the server was out of reach. The latest call counts. */
export function useSnapshot<Data>(
  load: (http: HouseHttp) => Promise<Data>,
  inputs: readonly unknown[] = [],
): Snapshot<Data> {
  const { http } = useLotApp()
  const state = useSignal<{ readonly data?: Data; readonly error?: string }>({})
  const latest = useRef({ load, turn: 0, done: Promise.resolve(), hasLeft: false }).current
  latest.load = load

  async function read(): Promise<void> {
    const turn = ++latest.turn
    const next = await latest.load(http).then(
      (data) => ({ data }),
      (error: unknown) => {
        if (mayPass(error)) setTimeout(() => turn === latest.turn && !latest.hasLeft && retake(), retryMs)
        return { error: messageOf(error) }
      },
    )
    if (turn !== latest.turn) return await latest.done
    state.value = next
    noteOwnChange()
  }

  function retake(): Promise<void> {
    latest.done = read()
    return latest.done
  }

  useLayoutEffect(() => {
    latest.hasLeft = false
    void retake()
    return () => {
      latest.hasLeft = true
    }
  }, [...inputs])
  return { data: state.value.data, error: state.value.error, retake }
}
