import { useSignal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'

/**
 * Loads code that few readers need, once `isWanted`. Loading fails while the server is unreachable, and is then
 * tried again with the next render.
 */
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
  })
  return isWanted ? loaded.value : undefined
}
