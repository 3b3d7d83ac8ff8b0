import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { waitForRest } from './hand-rest.ts'

/**
 * Returns the latest `value`, except that one with other `places` waits until the reader's hand has rested. `places` says
 * what stands where, and is undefined until the first value has loaded.
 */
export function useAtRest<Value>(value: Value, places: string | undefined): Value {
  const latest = useRef({ value, places })
  const shown = useRef(latest.current)
  const [, setRests] = useState(0)
  latest.current = { value, places }

  const isWaiting = shown.current.places !== undefined && shown.current.places !== places
  if (!isWaiting) shown.current = latest.current
  useLayoutEffect(() => {
    if (!isWaiting) return
    return waitForRest(() => {
      shown.current = latest.current
      setRests((rests) => rests + 1)
    })
  }, [isWaiting, shown.current.places])
  return shown.current.value
}
