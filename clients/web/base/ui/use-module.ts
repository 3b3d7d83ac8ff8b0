import { useSignal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'

/** Loads code that few readers need, once `isWanted`. `load-code.ts` retries the download, and reports a failure. */
export function useModule<Module>(isWanted: boolean, load: () => Promise<Module>): Module | undefined {
  const loaded = useSignal<Module | undefined>(undefined)
  useLayoutEffect(() => {
    if (!isWanted || loaded.peek() !== undefined) return
    load().then(
      (code) => {
        loaded.value = code
      },
      () => undefined,
    )
  }, [isWanted])
  return isWanted ? loaded.value : undefined
}
