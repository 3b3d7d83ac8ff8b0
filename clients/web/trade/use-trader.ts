/** Keeps a trader's account in one market up to date. */

import { type Signal, useSignal } from '@preact/signals'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import type { AccountBody } from '../../../protocol/exchange/exchange-answers.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { followLive } from '../base/follow-live.ts'
import { useApp } from '../base/ui/app-context.ts'
import { TradeRequests } from './trade-requests.ts'

export interface Trader {
  readonly requests: TradeRequests
  readonly account: Signal<AccountBody | undefined>
  /** The trader has no account in this market. */
  readonly isMissing: Signal<boolean>
  readonly isConnected: Signal<boolean>
  /** An order got no response, and is being sent again. */
  readonly isRetrying: Signal<boolean>
}

/** Returns `undefined`, and sends nothing, for a reader who may not trade. */
export function useTrader(marketId: string): Trader | undefined {
  const app = useApp()
  const { identity, session } = app
  const mayTrade = identity?.roles.includes('bidder') === true
  const account = useSignal<AccountBody | undefined>(undefined)
  const isMissing = useSignal(false)
  const isConnected = useSignal(session.isLive)
  const isRetrying = useSignal(false)
  const requests = useMemo(
    () =>
      new TradeRequests(app, {
        marketId,
        onSilence() {
          isRetrying.value = true
        },
      }),
    [marketId],
  )
  useLayoutEffect(() => {
    if (!mayTrade) return
    const ends = [
      followLive(
        app,
        async (http) => (await http.account(marketId).catch(ifMissing)) ?? null,
        (next) => {
          account.value = next ?? undefined
          isMissing.value = next === null
        },
      ),
      session.on('live', (isLive) => {
        isConnected.value = isLive
      }),
    ]
    return () => {
      for (const end of ends) end()
      requests.leave()
    }
  }, [requests])
  return mayTrade ? { requests, account, isMissing, isConnected, isRetrying } : undefined
}
