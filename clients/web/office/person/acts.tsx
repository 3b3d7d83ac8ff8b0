/** The acts on a person. The one that their state calls for is the page's main action. */

import type { ComponentChildren, JSX } from 'preact'
import { buildPath } from '../../../core/api/call.ts'
import { apiOf } from '../../../core/api/index.ts'
import { buyerDataOf } from '../../../core/http/audit.ts'
import type { App } from '../../base/app.ts'
import { maySell } from '../../base/identity.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { DownloadButton } from '../../documents/download-button.tsx'
import { download } from '../../proofs/parts.ts'
import { confirmDespiteDebts } from '../../staff/debt-warning.tsx'
import { tGuests } from '../../staff/house-words.ts'
import { SignInLink, useIsOperator } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { RemovalForm } from '../../staff/remove-bids.tsx'
import { GuestDialog } from '../door/guest-dialog.tsx'
import { hasCheckIn } from '../door/has-check-in.ts'
import { StaffBidForm } from '../door/staff-bid.tsx'
import { UnlinkDialog } from '../links/link-dialog.tsx'
import { confirmLocalLinks } from '../mail-sending.tsx'
import { canInvite, lacksConsent } from '../people/invite-all.tsx'
import { MergeDialog } from '../people/merge-dialog.tsx'
import { decidePaddle, LimitDialog } from '../people/paddle-actions.tsx'
import type { Dialogs } from '../people/person-actions.tsx'
import { BlockDialog, DetailsDialog, PaddleDialog, unblock } from '../people/person-dialog.tsx'
import type { Account } from './account.tsx'
import { DeskDialog } from './bill.tsx'
import { EraseDialog } from './erase-dialog.tsx'
import type { Profile } from './profile.ts'

interface Act {
  readonly label: string
  /** The first `due` act is the main action. The other due acts and the `frequent` ones stand beside it on a wide screen. */
  readonly use: 'due' | 'frequent' | 'rare'
  readonly run: () => unknown
}

/** `false` and `undefined` are acts that do not apply. */
type Acts = readonly (Act | false | undefined)[]

interface Scene {
  readonly app: App
  readonly profile: Profile
  readonly dialogs: Dialogs
  readonly may: ReturnType<typeof useMay>
  readonly isOperator: boolean
}

const act = (label: string, use: Act['use'], run: Act['run']): Act => ({ label, use, run })

function listAdmissionActs({ app, dialogs, isOperator, may, profile }: Scene): Acts {
  const { attendance, id, name, record } = profile
  const { paddle, sale } = attendance ?? {}
  const mayAdmit = may('paddles.approve')

  async function lift(): Promise<void> {
    if (!(await confirmDespiteDebts(app, name, paddle?.otherDebts, t`Approve anyway`))) return
    await unblock(app.http, id, sale, isOperator)
    dialogs.onDone(t`${name} is no longer blocked.`)
  }
  if (record?.blocked) return [mayAdmit && act(t`Unblock`, 'due', lift)]
  if (!mayAdmit || sale === undefined || paddle === undefined) return []

  const decide = (status: 'approved' | 'refused') => () =>
    decidePaddle(app, sale, paddle, status).then(dialogs.onClose)
  return [
    paddle.status !== 'approved' && act(t`Approve`, 'due', decide('approved')),
    paddle.status === 'waiting' && act(t`Refuse`, 'frequent', decide('refused')),
  ]
}

function listEveningActs({ dialogs, may, profile: { attendance, name, record } }: Scene): Acts {
  if (attendance === undefined) return []
  const { bills, mayCheckIn, paddle, sale } = attendance
  const { onClose, open } = dialogs
  const isApproved = paddle?.status === 'approved' && !record?.blocked
  const bill = bills.find(({ position }) => position.toAsk > 0) ?? bills[0]
  const openDesk = (payerId: string) => () =>
    open(<DeskDialog saleId={sale.id} payerId={payerId} onClose={onClose} />)
  const openDoor = () => record && open(<GuestDialog sale={sale} guest={record} onClose={onClose} />)
  const isAwaited = record?.arrivedAt === undefined

  return [
    bill &&
      may('payments.record') &&
      (bill.position.toAsk > 0
        ? act(t`Take payment`, 'due', openDesk(bill.bidderId))
        : act(t`Open the bill`, 'rare', openDesk(bill.bidderId))),
    mayCheckIn && hasCheckIn(sale) && isAwaited && isApproved && act(t`Check in`, 'due', openDoor),
    mayCheckIn && !isAwaited && act(t`Change the check-in`, 'rare', openDoor),
    isApproved &&
      !sale.draft &&
      may('bids.enter') &&
      act(tGuests`Bid for this guest`, 'rare', () =>
        open(
          <Dialog title={name} onClose={onClose}>
            <StaffBidForm sale={sale} paddle={paddle.paddle} />
          </Dialog>,
        ),
      ),
  ]
}

function listRecordActs({ app, dialogs, isOperator, may, profile: { id, name, record } }: Scene): Acts {
  if (record === undefined) return []
  const { hasMail, onClose, onDone, open, sale, sales } = dialogs
  const mayAdmit = may('paddles.admit')
  // An independent seller approves paddles, but changes nobody's record.
  if (!mayAdmit && may('paddles.approve')) return []

  async function showCode(): Promise<void> {
    const link = await apiOf(app.http).createBuyerSignInLink({ id, body: { saleId: sale?.id } })
    open(
      <Dialog title={name} onClose={onClose}>
        <SignInLink link={link} name={name} />
      </Dialog>,
    )
  }

  const isInvitable = canInvite(record, hasMail === true)
  async function invite(): Promise<void> {
    if (
      !isInvitable &&
      !(await app.ask(t`Has ${name} agreed to texts about their bids?`, t`Yes, send the text`))
    )
      return
    if (!(await confirmLocalLinks(app))) return
    await apiOf(app.http).inviteBuyer({
      id,
      body: { ...(sale && { saleId: sale.id }), ...(!isInvitable && { texts: true }) },
    })
    onDone(t`The invitation to ${name} is queued for sending.`)
  }

  return [
    act(t`Edit`, 'frequent', () => open(<DetailsDialog {...dialogs} person={record} />)),
    mayAdmit && act(t`QR code`, 'frequent', showCode),
    mayAdmit && (isInvitable || (lacksConsent(record) && !sale?.practice)) && act(t`Invite`, 'rare', invite),
    mayAdmit &&
      !record.blocked &&
      sales.length > 0 &&
      act(t`Paddle`, 'rare', () => open(<PaddleDialog {...dialogs} person={record} />)),
    isOperator && act(t`Merge`, 'rare', () => open(<MergeDialog {...dialogs} person={record} />)),
  ]
}

function listPaddleActs({ dialogs, may, profile: { attendance, name } }: Scene): Acts {
  const { paddle, sale } = attendance ?? {}
  if (sale === undefined || paddle === undefined || !may('paddles.approve')) return []
  const { onClose, open } = dialogs
  const isBlocked = paddle.status === 'blocked'
  const removal = (
    <Dialog title={name} onClose={onClose}>
      <RemovalForm saleId={sale.id} bidders={[[paddle.bidderId, name]]} onDone={onClose} />
    </Dialog>
  )

  return [
    !isBlocked &&
      act(t`Set limit`, 'rare', () => open(<LimitDialog sale={sale} paddle={paddle} onClose={onClose} />)),
    paddle.linkedTo &&
      may('paddles.admit') &&
      act(t`Unlink…`, 'rare', () =>
        open(<UnlinkDialog saleId={sale.id} person={paddle} onClose={onClose} />),
      ),
    isBlocked && may('bids.enter') && act(t`Remove bids…`, 'frequent', () => open(removal)),
  ]
}

function listBlockActs({ dialogs, isOperator, may, profile }: Scene): Acts {
  const isBlocked = profile.record?.blocked || profile.attendance?.paddle?.status === 'blocked'
  const mayBlock = dialogs.sale ? may('paddles.approve') : isOperator || dialogs.sales.length > 0
  const open = () => dialogs.open(<BlockDialog {...dialogs} person={profile} />)
  return [mayBlock && !isBlocked && act(t`Block`, 'rare', open)]
}

function listDataActs({ app, dialogs, isOperator, profile: { id, name, record } }: Scene): Acts {
  async function exportData(): Promise<void> {
    download(`${name}.json`, [JSON.stringify(await buyerDataOf(app.http, id), null, 2)])
  }
  const erase = () => dialogs.open(<EraseDialog id={id} name={name} onClose={dialogs.onClose} />)

  return isOperator ? [act(t`Export data`, 'rare', exportData), record && act(t`Erase…`, 'rare', erase)] : []
}

function showButton({ label, run }: Act, classes = 'button'): JSX.Element {
  return <ActionButton key={label} class={classes} label={label} onPress={async () => await run()} />
}

/** Returns the buttons for the three places in the page's head. */
export function useActs(
  profile: Profile,
  dialogs: Dialogs,
  account: Account,
): Readonly<Record<'main' | 'beside' | 'more', ComponentChildren>> {
  const app = useApp()
  const scene: Scene = { app, profile, dialogs, may: useMay(), isOperator: useIsOperator() }
  const offered: Acts = [
    ...listAdmissionActs(scene),
    ...listEveningActs(scene),
    ...listRecordActs(scene),
    ...listPaddleActs(scene),
    ...listBlockActs(scene),
    ...listDataActs(scene),
  ]
  // A bookkeeper changes nothing.
  const acts = maySell(app.identity) ? offered.flatMap((one) => one || []) : []
  const main = acts.find(({ use }) => use === 'due')

  const statement = account.entries.length > 0 && (
    <DownloadButton
      label={t`Statement of account`}
      path={buildPath('/people/:id/account/pdf', { id: profile.id })}
    />
  )
  return {
    main: main && showButton(main, 'button button-primary'),
    beside: acts.filter((one) => one !== main && one.use !== 'rare').map((one) => showButton(one)),
    more: (
      <>
        {statement}
        {acts.filter(({ use }) => use === 'rare').map((one) => showButton(one))}
      </>
    ),
  }
}
