/** Tells staff that a sale's lots are being kept open after a failure or an overload, and why. */
import type { JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { SaleId } from '../../../protocol/ids.ts'
import type { TopicValues } from '../../../protocol/socket/topics.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Panel } from './parts.tsx'

type Recovery = TopicValues['recovery']

/** A lot's new close may reach the page before the recovery's new end does, and the notice must not flicker. */
const nearMs = 30_000

const reasons = {
  returning: t`Bidders are reconnecting after an interruption, and some are still waiting for their lots.`,
  busy: t`The server is too busy for some bids, and bidders need time to send them again.`,
  unreachable: t`The bidders have lost their connections, and no bidder has reached the server since. After ten minutes, timed lots move to a later day.`,
  recovering: t`There was an interruption, so everybody gets a little more time to bid.`,
}

/** Null unless lots are being kept open. Only a topic reports this. */
export function useRecovery(saleId: SaleId): Recovery | null {
  const { session } = useApp()
  const [recovery, setRecovery] = useState<Recovery | null>(null)
  useLayoutEffect(() => session.listen('recovery', saleId, setRecovery), [saleId])
  return recovery
}

/** `nextClosesAt` is the sale's next close. A sale that closes well after the recovery needs no notice. */
export function RecoveryNotice({
  saleId,
  nextClosesAt,
}: {
  readonly saleId: SaleId
  readonly nextClosesAt: number
}): JSX.Element | null {
  const recovery = useRecovery(saleId)
  if (recovery === null || nextClosesAt > recovery.until + nearMs) return null
  return (
    <Panel title={t`Closing is delayed`}>
      <p role="status">
        {reasons[recovery.awaitsVisitor ? 'unreachable' : (recovery.waitsFor ?? 'recovering')]}
      </p>
      <p>{t`Lots will close by themselves. You can also close or extend them here.`}</p>
    </Panel>
  )
}
