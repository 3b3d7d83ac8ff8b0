/** How many guests have arrived, and the pledges and paddles that wait for staff. */

import type { JSX } from 'preact'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { PledgeBody } from '../../../../protocol/office/billing/giving.ts'
import type { DoorBody } from '../../../../protocol/office/door.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { cancelPledge } from '../../../core/billing/giving.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { describePledge } from '../../invoices/giving-words.ts'
import { Link, Panel } from '../../staff/parts.tsx'
import { Permitted, useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { changePaddle, type PaddleStatus } from '../paddle-changes.ts'
import { BlockForm } from '../people/block-form.tsx'
import { hasCheckIn } from './has-check-in.ts'
import './door.css'
import { useLive } from '../../base/ui/use-live.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { tGuests } from '../../staff/house-words.ts'

export const describeArrivals = ({ arrived, expected }: DoorBody): string =>
  tGuests`${arrived} of ${expected} guests have arrived`

export function DoorSummary({
  saleId,
  hidesArrivals,
}: {
  readonly saleId: string
  readonly hidesArrivals?: boolean
}): JSX.Element {
  const load = useLive(
    (http) => Promise.all([http.sale(saleId as SaleId), apiOf(http).showDoor({ id: saleId })]),
    [saleId],
  )
  return (
    <Loaded from={load}>
      {([sale, door]) => (
        <>
          <WaitingList sale={sale} door={door} />
          {!hidesArrivals && hasCheckIn(sale) && (
            <Panel title={t`Arrivals`}>
              <div class="door-bar">
                <p>{describeArrivals(door)}</p>
                <Link to={{ page: 'manage', id: saleId, section: 'door' }} label={tGuests`Find a guest`} />
              </div>
            </Panel>
          )}
        </>
      )}
    </Loaded>
  )
}

/** The paddle is read first, so that it keeps its own limit. */
async function setStatus(
  http: HouseHttp,
  sale: SaleBody,
  bidderId: SubjectId,
  number: number,
  status: PaddleStatus,
  why: { readonly reason?: string } = {},
): Promise<void> {
  const { paddles } = await http.paddles(sale.id, { after: number - 1, limit: 1 })
  const paddle = paddles.find((one) => one.bidderId === bidderId)
  await (paddle
    ? changePaddle(http, sale, paddle, { status, ...why })
    : http.admitBidder(sale.id, { bidderId, status, ...why }))
}

interface WaitingProps {
  readonly sale: SaleBody
}

/** Renders nothing while nothing waits. */
export function WaitingList({ sale, door }: WaitingProps & { readonly door: DoorBody }): JSX.Element | null {
  const { http } = useApp()
  const paddles = useMay()('paddles.admit') ? door.waitingPaddles : []
  if (paddles.length + door.waitingPledges.length === 0) return null
  return (
    <Panel title={t`Waiting for staff`}>
      {door.waitingPledges.map((pledge) => (
        <WaitingPledge key={pledge.id} sale={sale} pledge={pledge} />
      ))}
      {paddles.map(({ id, name, paddle = 1 }) => {
        const decide = (status: PaddleStatus) => () => setStatus(http, sale, id, paddle, status)
        return (
          <div class="door-bar" key={id}>
            <p>
              <PersonLink id={id} saleId={sale.id}>
                {name}
              </PersonLink>{' '}
              · {t`Paddle ${paddle}`}
            </p>
            <div class="actions">
              <ActionButton label={t`Approve`} about={name} onPress={decide('approved')} />
              <ActionButton label={t`Refuse`} about={name} onPress={decide('refused')} />
            </div>
          </div>
        )
      })}
    </Panel>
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
          block={(why) => setStatus(http, sale, bidderId, paddle, 'blocked', why)}
          onDone={finish}
        />
      </Dialog>
    )
  }

  const button = (label: string, press: () => Promise<void>): JSX.Element => (
    <ActionButton label={label} about={`${name}, ${sum}`} onPress={press} />
  )
  return (
    <div class="door-bar">
      <p>
        <PersonLink id={bidderId} saleId={sale.id}>
          {name}
        </PersonLink>{' '}
        · <bdi>{describePledge(pledge)}</bdi> · <strong>{sum}</strong>
      </p>
      <div class="actions">
        {button(t`Approve`, approve)}
        {button(t`Decline`, () => cancelPledge(http, sale.id, pledge))}
        <Permitted to="lots.call">{button(t`Block`, () => open(showBlock))}</Permitted>
      </div>
    </div>
  )
}
