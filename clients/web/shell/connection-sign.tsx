/** Appears only while the connection is silent, lost or closed. Screen readers announce it once. */
import type { JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { Session } from '../../core/index.ts'
import { staleAfterMs } from '../base/stale-mark.ts'
import { t } from '../base/text.ts'

/** An interruption of this length is an outage, because moving to another server takes less. */
const outageMs = 6_000

/** Returns `undefined` while the connection is healthy. */
function connectionWords({ isCutOff, isLive, state }: Session, isOutage: boolean): string | undefined {
  if (isCutOff) return t`The site cannot take bids right now`
  if (isOutage && state.name !== 'closed')
    return navigator.onLine ? t`The site is not responding. Retrying` : t`You are offline`
  if (state.name === 'open') return isLive ? undefined : t`Waiting for the server`
  if (state.name === 'connecting')
    return state.retryInMs === undefined ? t`Connecting` : t`Cannot reach the server`
  if (state.name === 'closed')
    return state.reason === 'token' ? t`You have been signed out` : t`Disconnected: reload the page`
  return state.reason === 'drain' || state.reason === 'restart' ? t`Switching servers` : t`Reconnecting`
}

export function ConnectionSign({ session }: { readonly session: Session }): JSX.Element {
  const [shown, setShown] = useState<string | undefined>(undefined)
  useLayoutEffect(() => {
    let timer = 0
    let outageTimer: number | undefined
    let isOutage = false
    const startOutage = (): void => {
      isOutage = true
      update()
    }
    const update = (): void => {
      if (session.isLive) {
        window.clearTimeout(outageTimer)
        outageTimer = undefined
        isOutage = false
      } else outageTimer ??= window.setTimeout(startOutage, outageMs)

      const words = connectionWords(session, isOutage)
      window.clearTimeout(timer)
      if (words === undefined) setShown(undefined)
      else timer = window.setTimeout(() => setShown(words), staleAfterMs)
    }
    const ends = [session.on('state', update), session.on('live', update)]
    update()
    return () => {
      for (const end of ends) end()
      window.clearTimeout(timer)
      window.clearTimeout(outageTimer)
    }
  }, [session])
  return (
    <span class="connection" role="status" hidden={shown === undefined}>
      <i class="pulse" />
      <span>{shown}</span>
    </span>
  )
}
