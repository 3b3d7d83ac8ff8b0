/** Builds a page in parts, so that its top shows sooner and a slow phone responds to taps in between. */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { waitForPaint } from '../next-task.ts'

let lastPart = Promise.resolve()

/** Renders its children in a frame of their own. Parts appear in document order, so none pushes another down. */
export function Later({ children }: { readonly children: ComponentChildren }): ComponentChildren {
  const [isDue, setDue] = useState(false)
  useLayoutEffect(() => {
    lastPart = lastPart.then(waitForPaint).then(() => setDue(true))
  }, [])
  return isDue && children
}
