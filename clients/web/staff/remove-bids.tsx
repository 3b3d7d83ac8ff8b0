/** Removes one person's bids from a lot or from a whole sale. Source: docs/internals/spec.md UNDO2 to UNDO5. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { reasonLengthMax } from '../../../protocol/limits.ts'
import { callRoute } from '../../core/api/call.ts'
import { isEnded } from '../../core/index.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { Checkbox, FieldError, Form, TextField } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useSnapshot } from '../base/ui/use-snapshot.ts'
import { nameBidder } from './desk-words.ts'
import { isRefusal } from './lot-entry.tsx'
import { SelectField } from './parts.tsx'
import { useMay } from './permissions.tsx'
import { findLeader, readLotPaddles } from './use-lot-details.ts'

interface LotProps {
  readonly saleId: SaleId
  readonly lot: AuctionView
}

export function RemoveBidsButton(props: LotProps & { readonly class: string }): JSX.Element {
  const isOpen = useSignal(false)
  const { lot } = props
  const mayRemove = useMay()('bids.enter')
  return (
    <>
      {mayRemove && !isEnded(lot) && lot.price !== null && (
        <button
          type="button"
          class={props.class}
          onClick={() => (isOpen.value = true)}
        >{t`Remove bids…`}</button>
      )}
      {isOpen.value && <LotDialog {...props} onClose={() => (isOpen.value = false)} />}
    </>
  )
}

function LotDialog({ saleId, lot, onClose }: LotProps & { readonly onClose: () => void }): JSX.Element {
  const { http } = useApp()
  const holders = useSnapshot(async () => {
    const paddles = await readLotPaddles(http, saleId, lot)
    const leader = await findLeader(http, lot, paddles)
    return paddles.map((one) => {
      const name = nameBidder(one.bidder ?? '', one)
      return [one.bidderId, one.paddle === leader?.paddle ? t`${name}, leading` : name] as const
    })
  })
  return (
    <Dialog title={lot.title} onClose={onClose}>
      <Loaded from={holders}>
        {(bidders) =>
          bidders.length === 0 ? (
            <p>{t`No paddle has bid on this lot. Retract the room’s bids at the desk.`}</p>
          ) : (
            <RemovalForm saleId={saleId} lot={lot} bidders={bidders} onDone={onClose} />
          )
        }
      </Loaded>
    </Dialog>
  )
}

interface RemovalProps {
  readonly saleId: SaleId
  /** Absent: the whole sale. */
  readonly lot?: AuctionView
  readonly bidders: readonly (readonly [id: SubjectId, name: string])[]
  readonly onDone: () => void
}

export function RemovalForm({ saleId, lot, bidders, onDone }: RemovalProps): JSX.Element {
  const app = useApp()
  const chosen = useSignal<string>((bidders.length === 1 && bidders[0]?.[0]) || '')
  const reason = useSignal('')
  const isWholeSale = useSignal(false)
  async function remove(): Promise<void> {
    const removal = { bidderId: chosen.value as SubjectId, reason: reason.value.trim() }
    if (removal.bidderId === '') throw new FieldError('bidderId', t`Choose whose bids to remove.`)
    if (removal.reason === '') throw new FieldError('reason', t`Say why the bids are removed.`)
    try {
      if (lot === undefined || isWholeSale.value)
        await callRoute(app.http, 'POST /sales/:id/remove-bids', { id: saleId, body: removal })
      else
        await callRoute(app.http, 'POST /auctions/:id/remove-bids', {
          id: lot.id,
          body: { ...removal, expect: { seq: lot.seq } },
        })
    } catch (error) {
      throw isRefusal(error, 'no_bid')
        ? new FieldError('bidderId', t`This person has no bids left on this lot.`)
        : error
    }
    app.say(t`The bids were removed.`, 'good')
    onDone()
  }
  return (
    <Form submit={t`Remove the bids`} onSubmit={remove}>
      {lot ? (
        <>
          <SelectField
            label={t`Whose bids`}
            name="bidderId"
            value={chosen}
            options={[['', '–'], ...bidders]}
          />
          <Checkbox
            label={t`Also on every other lot of this sale that has not ended`}
            checked={isWholeSale}
          />
        </>
      ) : (
        <p>{t`This removes their bids from every lot of this sale that has not ended.`}</p>
      )}
      <TextField label={t`Reason`} name="reason" value={reason} maxLength={reasonLengthMax} />
      <p class="hint">{t`The price is worked out again from the other bids. If the next bidder is blocked or over their limit, their bids are removed too.`}</p>
      <p>{t`Removed bids cannot be restored. They stay in the history, struck out.`}</p>
    </Form>
  )
}
