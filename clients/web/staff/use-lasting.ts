/** Keeps a warning from flashing up during the moment in which a user's own change is on its way. */
import { useLayoutEffect, useState } from 'preact/hooks'

const lastingMs = 1_000

/** Whether `holds` has been true for a second. */
export function useLasting(holds: boolean): boolean {
  const [hasLasted, setHasLasted] = useState(false)
  useLayoutEffect(() => {
    setHasLasted(false)
    if (!holds) return
    const timer = setTimeout(() => setHasLasted(true), lastingMs)
    return () => clearTimeout(timer)
  }, [holds])
  return holds && hasLasted
}
