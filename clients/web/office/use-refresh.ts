/** Keeps data up to date that has no topic, because it spans sales or lives outside the replicated state. */
import { useEffect } from 'preact/hooks'
import type { Load } from '../base/ui/load.tsx'

/** Loads again `everyMs` after each response, while the tab is visible. */
export function useRefresh({ reload }: Load<unknown>, everyMs: number): void {
  useEffect(() => {
    let isStopped = false
    let timer = setTimeout(refresh, everyMs)

    async function refresh(): Promise<void> {
      if (!document.hidden) await reload()
      if (!isStopped) timer = setTimeout(refresh, everyMs)
    }

    return () => {
      isStopped = true
      clearTimeout(timer)
    }
  }, [everyMs])
}
