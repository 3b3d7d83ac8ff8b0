import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'

const typingPauseMs = 200

/** The search as it was when the reader last paused in typing. */
export function useSettled(search: string): string {
  const words = useSignal('')
  useEffect(() => {
    const timer = setTimeout(() => {
      words.value = search.trim()
    }, typingPauseMs)
    return () => clearTimeout(timer)
  }, [search])
  return words.value
}
