/** The pledges and paddles that wait for staff, as rows with their buttons. */

import type { ComponentChildren, JSX } from 'preact'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { PledgeBody } from '../../../../protocol/office/billing/giving.ts'
import type { DoorBody, DoorGuestBody } from '../../../../protocol/office/door.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { cancelPledge } from '../../../core/billing/giving.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { money, shortMoney } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { describePledge } from '../../invoices/giving-words.ts'
import { confirmUndoing } from '../../staff/confirm-undoing.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { Permitted, useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import type { PaddleStatus } from '../paddle-statuses.ts'
import { BlockForm } from '../people/block-form.tsx'
import './door.css'

interface TaskRowProps {
  /** Identifies the row in a list that holds its rows steady. */
  readonly id?: string
  readonly title: ComponentChildren
  readonly note: ComponentChildren
  /** Its buttons. */
  readonly children: ComponentChildren
}

export function TaskRow({ id, title, note, children }: TaskRowProps): JSX.Element {
  return (
    <div class="task-row" data-row={id}>
      <div>
        <strong>{title}</strong>
        <div class="hint">{note}</div>
      </div>
      <div class="actions">{children}</div>
    </div>
  )
}

/** The requests that the reader may decide: pledges, oldest first, and then paddles, which have no time but their number. */
export function useRequestRows(sale: SaleBody, door: DoorBody | undefined): readonly JSX.Element[] {
  const mayAdmit = useMay()('paddles.admit')
  if (door === undefined) return []
  const pledges = door.waitingPledges.toSorted((one, other) => one.at - other.at)
  const guests = mayAdmit ? door.waitingPaddles : []
  return [
    ...pledges.map((pledge) => <WaitingPledge key={pledge.id} sale={sale} pledge={pledge} />),
    ...guests.map((guest) => <WaitingPaddle key={guest.id} sale={sale} guest={guest} />),
  ]
}

async function setStatus(
  http: HouseHttp,
  sale: SaleBody,
  bidderId: SubjectId,
  status: PaddleStatus,
  why: { readonly reason?: string } = {},
): Promise<void> {
  await apiOf(http).admitBidder({ id: sale.id, body: { bidderId, status, ...why } })
}

interface WaitingProps {
  readonly sale: SaleBody
}

function WaitingPaddle({ sale, guest }: WaitingProps & { readonly guest: DoorGuestBody }): JSX.Element {
  const { http } = useApp()
  const { id, name, paddle = 1 } = guest
  const decide = (status: PaddleStatus) => () => setStatus(http, sale, id, status)
  const title = (
    <>
      <PersonLink id={id} saleId={sale.id}>
        {name}
      </PersonLink>{' '}
      {t`wants to bid`}
    </>
  )
  return (
    <TaskRow id={id} title={title} note={t`Paddle ${paddle}`}>
      <ActionButton label={t`Approve`} about={name} onPress={decide('approved')} />
      <ActionButton label={t`Refuse`} about={name} onPress={decide('refused')} />
    </TaskRow>
  )
}

function WaitingPledge({ sale, pledge }: WaitingProps & { readonly pledge: PledgeBody }): JSX.Element {
  const app = useApp()
  const { http } = app
  const { bidderId, currency, id, paddle = 1, name = t`Paddle ${paddle}`, total } = pledge
  const sum = money(total, currency)
  async function approve(): Promise<void> {
    const text = t`Count ${sum} from ${name}? It goes on their bill and on the projector.`
    if (await app.ask({ person: name, amount: sum, text }, t`Approve`))
      await apiOf(http).approvePledge({ id: sale.id, pledgeId: id })
  }
  async function decline(): Promise<void> {
    const effects = [t`The pledge is cancelled.`]
    if (
      await confirmUndoing(app.ask, {
        deed: t`Decline`,
        goods: describePledge(pledge),
        person: name,
        amount: sum,
        effects,
      })
    )
      await cancelPledge(http, sale.id, pledge)
  }

  const open = useOpenDialog()
  function showBlock(close: () => void): JSX.Element {
    function finish(): void {
      close()
      app.say(t`${name} is blocked.`, 'good')
    }
    return (
      <Dialog title={name} onClose={close}>
        <BlockForm
          bidderId={bidderId}
          saleId={sale.id}
          removesAll
          block={(why) => setStatus(http, sale, bidderId, 'blocked', why)}
          onDone={finish}
        />
      </Dialog>
    )
  }

  const about = `${name}, ${sum}`
  const title = (
    <>
      <PersonLink id={bidderId} saleId={sale.id}>
        {name}
      </PersonLink>{' '}
      {t`pledged ${shortMoney(total, currency)}`}
    </>
  )
  const note = (
    <>
      <bdi>{describePledge(pledge)}</bdi>
      {pledge.paddle !== undefined && ` · ${t`Paddle ${paddle}`}`}{' '}
      <Permitted to="lots.call">
        <ActionButton class="task-link" label={t`Block`} about={about} onPress={() => open(showBlock)} />
      </Permitted>
    </>
  )
  return (
    <TaskRow id={id} title={title} note={note}>
      <ActionButton label={t`Approve`} about={about} onPress={approve} />
      <ActionButton label={t`Decline`} about={about} onPress={decline} />
    </TaskRow>
  )
}
