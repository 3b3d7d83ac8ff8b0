/** How many guests have arrived, and the pledges and paddles that wait for staff. */
import type { JSX } from 'preact'
import type { PledgeBody } from '../../../../protocol/billing/giving.ts'
import type { DoorBody } from '../../../../protocol/door.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { cancelPledge, listAllPledges } from '../../../core/billing/giving.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { removeSaleBids } from '../../../core/live-sales.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useReloaded } from '../../base/ui/use-pushed.ts'
import { describePledge } from '../../invoices/giving-words.ts'
import { Link, Name, Panel } from '../../staff/parts.tsx'
import { Permitted, useMay } from '../../staff/permissions.tsx'
import { changePaddle, type PaddleStatus } from '../paddle-changes.ts'
import './door.css'

export const describeArrivals = ({ arrived, expected }: DoorBody): string =>
  t`${arrived} of ${expected} guests have arrived`

export function DoorSummary({
  saleId,
  hidesArrivals,
}: {
  readonly saleId: string
  readonly hidesArrivals?: boolean
}): JSX.Element {
  const { http } = useApp()
  const load = useReloaded('office', saleId, () =>
    Promise.all([http.sale(saleId as SaleId), apiOf(http).showDoor({ id: saleId })]),
  )
  return (
    <Loaded from={load}>
      {([sale, door]) => (
        <>
          <WaitingList sale={sale} door={door} reload={load.reload} />
          {!hidesArrivals && (
            <Panel title={t`Arrivals`}>
              <div class="door-bar">
                <p>{describeArrivals(door)}</p>
                <Link to={{ page: 'manage', id: saleId, section: 'door' }} label={t`Find a guest`} />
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
): Promise<void> {
  const { paddles } = await http.paddles(sale.id, { after: number - 1, limit: 1 })
  const paddle = paddles.find((one) => one.bidderId === bidderId)
  await (paddle
    ? changePaddle(http, sale, paddle, { status })
    : http.admitBidder(sale.id, { bidderId, status }))
}

interface WaitingProps {
  readonly sale: SaleBody
  reload(): Promise<void>
}

/** Renders nothing while nothing waits. */
export function WaitingList({
  sale,
  door,
  reload,
}: WaitingProps & { readonly door: DoorBody }): JSX.Element | null {
  const { http } = useApp()
  const paddles = useMay()('paddles.admit') ? door.waitingPaddles : []
  if (paddles.length + door.waitingPledges.length === 0) return null
  return (
    <Panel title={t`Waiting for staff`}>
      {door.waitingPledges.map((pledge) => (
        <WaitingPledge key={pledge.id} sale={sale} pledge={pledge} reload={reload} />
      ))}
      {paddles.map(({ id, name, paddle = 1 }) => {
        const decide = (status: PaddleStatus) => () =>
          setStatus(http, sale, id, paddle, status).finally(reload)
        return (
          <div class="door-bar" key={id}>
            <p>
              <Name name={name} /> · {t`Paddle ${paddle}`}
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

function WaitingPledge({
  sale,
  pledge,
  reload,
}: WaitingProps & { readonly pledge: PledgeBody }): JSX.Element {
  const app = useApp()
  const { http } = app
  const { bidderId, currency, id, paddle = 1, name = t`Paddle ${paddle}`, total } = pledge
  const sum = money(total, currency)
  async function approve(): Promise<void> {
    const question = t`Count ${sum} from ${name}? It goes on their bill and on the projector.`
    if (await app.ask(question, t`Approve`)) await apiOf(http).approvePledge({ id: sale.id, pledgeId: id })
  }
  /** This pledge goes last, so that its button stays if a step fails. */
  async function block(): Promise<void> {
    const question = t`Block ${name}, remove their bids on open lots, and cancel their pledges that are not invoiced? Removed bids cannot be restored.`
    if (!(await app.ask(question, t`Block`))) return
    await setStatus(http, sale, bidderId, paddle, 'blocked')
    await removeSaleBids(http, sale.id, { bidderId, reason: t`Blocked` })
    for (const other of await listAllPledges(http, sale.id))
      if (other.bidderId === bidderId && other.id !== id && ['pledged', 'waiting'].includes(other.status))
        await cancelPledge(http, sale.id, other)
    await cancelPledge(http, sale.id, pledge)
    app.say(t`${name} is blocked.`, 'good')
  }
  const button = (label: string, press: () => Promise<void>): JSX.Element => (
    <ActionButton label={label} about={`${name}, ${sum}`} onPress={() => press().finally(reload)} />
  )
  return (
    <div class="door-bar">
      <p>
        <Name name={name} /> · <bdi>{describePledge(pledge)}</bdi> · <strong>{sum}</strong>
      </p>
      <div class="actions">
        {button(t`Approve`, approve)}
        {button(t`Decline`, () => cancelPledge(http, sale.id, pledge))}
        <Permitted to="lots.call">{button(t`Block`, block)}</Permitted>
      </div>
    </div>
  )
}
