/** Tells staff that a sale's lots are being kept open after a failure or an overload, and why. */
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import type { TopicValues } from '../../../protocol/socket/topics.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Panel } from './parts.tsx'

type Recovery = TopicValues['recovery']

/** A lot's new close may reach the page before the recovery's new end does, and the notice must not flicker. */
const nearMs = 30_000

/** Says why the lots wait, and what ends the wait. */
function explainWait({ awaitsMissing, awaitsVisitor, waitsFor }: Recovery): string {
  if (awaitsVisitor)
    return t`The bidders have lost their connections, and lots stay open until one is back. If nobody is back within ten minutes, timed lots move to a later day.`
  if (awaitsMissing)
    return t`Most of the bidders who lost their connections are still missing. Lots wait only a short while, and then close without them. If bidders cannot open the site, pause the sale.`
  if (waitsFor === 'busy')
    return t`The server is too busy for some bids, and bidders need time to send them again.`
  if (waitsFor === 'returning')
    return t`Bidders are reconnecting after an interruption, and some are still waiting for their lots.`
  return t`There was an interruption, so everybody gets a little more time to bid.`
}

/** Null unless lots are being kept open. Only a topic reports this. */
export function useRecovery(id: AuctionId | SaleId): Recovery | null {
  const { session } = useApp()
  const [recovery, setRecovery] = useState<Recovery | null>(null)
  useLayoutEffect(() => session.listen('recovery', id, setRecovery), [id])
  return recovery
}

interface NoticeProps {
  readonly saleId: SaleId
  readonly lots: readonly { readonly view: AuctionView }[]
  /** A way to the controls, for a page that has none. */
  readonly children?: ComponentChildren
}

/** A sale that closes well after the recovery needs no notice. */
export function RecoveryNotice({ children, lots, saleId }: NoticeProps): JSX.Element | null {
  const recovery = useRecovery(saleId)
  if (recovery === null) return null
  const isDelayed = lots.some(
    ({ view }) => view.status === 'open' && !view.live && view.closesAt <= recovery.until + nearMs,
  )
  if (!isDelayed) return null

  return (
    <Panel title={t`Closing is delayed`}>
      <p role="status">{explainWait(recovery)}</p>
      {children}
    </Panel>
  )
}
