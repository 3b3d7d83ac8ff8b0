/** Appears only while the connection is silent, lost or closed, or a read is not live. Screen readers announce it once. */
import type { JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { LiveStore, Session } from '../../core/index.ts'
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

/** Reads are behind for a moment after each write and each new socket, which needs no sign. */
const behindMs = 2_000

function useIsBehind(live: LiveStore): boolean {
  const [isBehind, setBehind] = useState(false)
  useLayoutEffect(() => {
    let timer: number | undefined
    const clear = (): void => {
      window.clearTimeout(timer)
      timer = undefined
      setBehind(false)
    }
    const stop = live.subscribe(() => {
      if (live.isBehind && !document.hidden) timer ??= window.setTimeout(() => setBehind(true), behindMs)
      else clear()
    })
    return () => {
      stop()
      clear()
    }
  }, [live])
  return isBehind
}

export function ConnectionSign({
  live,
  session,
}: {
  readonly live: LiveStore
  readonly session: Session
}): JSX.Element {
  const [trouble, setTrouble] = useState<string | undefined>(undefined)
  const isBehind = useIsBehind(live)
  const shown = trouble ?? (isBehind ? t`This page may be out of date` : undefined)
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
      if (words === undefined) setTrouble(undefined)
      else timer = window.setTimeout(() => setTrouble(words), staleAfterMs)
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
