/** The one way in which a page shows the server's data, besides `session.lot`. */

import { useLayoutEffect, useState } from 'preact/hooks'
import type { LiveLoad, LiveQueryOptions } from '../../../core/index.ts'
import { messageOf } from '../errors.ts'
import { useLotApp } from './app-context.ts'
import { noteOwnChange } from './own-changes.ts'

export interface Live<Data> {
  /** Stays during an interruption, and while new inputs load, so that the page does not jump. */
  readonly data: Data | undefined
  /** Why there is no data, as a sentence. The store keeps trying. */
  readonly error: string | undefined
  /** False while `data` may be out of date. The masthead says so for every page. */
  readonly isLive: boolean
}

const loading = { data: undefined, error: undefined, isLive: false }

/**
 * Runs `load`, and runs it again when `inputs` change or one of its responses does. It must read through the `http` that it is
 * given, and change nothing.
 */
export function useLive<Data>(
  load: LiveLoad<Data>,
  inputs: readonly unknown[] = [],
  options?: LiveQueryOptions,
): Live<Data> {
  const { live } = useLotApp()
  const [shown, setShown] = useState<Live<Data>>(loading)

  useLayoutEffect(() => {
    setShown((before) => (before.isLive ? { ...before, isLive: false } : before))
    const query = live.query(load, options)
    // New inputs are the reader's search or filter.
    let isAwaited = shown !== loading
    return query.subscribe(() => {
      const { data, error, isLive } = query.getSnapshot()
      if (isAwaited) noteOwnChange()
      isAwaited &&= !isLive
      setShown({ data, error: error === undefined ? undefined : messageOf(error), isLive })
    })
  }, [live, ...inputs])
  return shown
}
