/** Donations, appeals and fixed-price items on a sale's page. Load it with `import()`. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { digitsOf } from '../../../protocol/money.ts'
import type { AppealBody, PledgeBody, SaleItemBody } from '../../../protocol/office/billing/giving.ts'
import { cancelPledge } from '../../core/billing/giving.ts'
import { money, shortMoney } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Money } from '../base/ui/money.tsx'
import { useShared } from '../base/ui/use-shared.ts'
import { countLeft, describePledge } from '../invoices/giving-words.ts'
import { shareGiving } from './giving-feed.ts'
import { GoalBar } from './goal-bar.tsx'
import { type Choice, PledgeDialog } from './pledge-dialog.tsx'

export { SaleTotal } from './sale-total.tsx'

export interface GivingProps {
  readonly saleId: string
  /** The visitor has an approved paddle in this sale. */
  readonly canPledge: boolean
  /** Called when a visitor without one wants to give. It should start the sign-in or the registration. */
  readonly onJoin: () => void
}

const resumeForMs = 180_000

/** What a visitor chose before registering. Signing in mounts the page anew, so it is kept outside the component. */
let interrupted: { readonly saleId: string; readonly choice: Choice; readonly atMs: number } | undefined

function resumeChoice(saleId: string): Choice | undefined {
  return interrupted?.saleId === saleId && performance.now() - interrupted.atMs < resumeForMs
    ? interrupted.choice
    : undefined
}

/** A currency without minor units, such as the yen, has units that are worth about a cent. */
const suggestAmounts = (currency: string): AppealBody['levels'] =>
  [25, 50, 100, 250].map((units) => ({ amount: units * 10 ** (digitsOf(currency) || 2) }))

/** Renders nothing if the sale asks for nothing. */
export function Giving({ saleId, canPledge, onJoin }: GivingProps): JSX.Element | null {
  const app = useApp()
  const choice = useSignal(resumeChoice(saleId))
  const feed = useShared(() => shareGiving(app, saleId), [saleId])
  const giving = feed.giving.value
  const pledges = feed.pledges.value
  if (giving === null) return null
  const { currency, donations } = giving
  const appeals = giving.appeals.filter(({ open }) => open)
  const items = giving.items.filter(({ open }) => open)
  if (!donations && appeals.length + items.length + pledges.length === 0) return null

  /** The choice is kept, so its dialog opens as soon as the visitor has a paddle. */
  function choose(chosen: Choice): void {
    choice.value = chosen
    if (canPledge) return
    interrupted = { saleId, choice: chosen, atMs: performance.now() }
    onJoin()
  }
  function close(): void {
    choice.value = undefined
    interrupted = undefined
  }
  return (
    <section class="giving" aria-label={t`Give`}>
      <h2>{t`Give`}</h2>
      <div class="giving-cards">
        {appeals.map((appeal) => (
          <Card key={appeal.id} title={appeal.title} text={appeal.description}>
            <GoalBar raised={appeal.raised} goal={appeal.goal} currency={currency} />
            <Levels
              levels={appeal.levels}
              currency={currency}
              onChoose={(amount) => choose({ appeal, amount })}
            />
          </Card>
        ))}
        {donations && (
          <Card title={t`Make a donation`} text={t`It goes on your invoice, with no fees or tax.`}>
            <Levels levels={[]} currency={currency} onChoose={(amount) => choose({ amount })} />
          </Card>
        )}
        {items.map((item) => (
          <Card key={item.id} title={item.title} text={item.description}>
            <ItemOffer item={item} currency={currency} onChoose={() => choose({ itemId: item.id })} />
          </Card>
        ))}
      </div>
      {pledges.length > 0 && <OwnPledges saleId={saleId} pledges={pledges} />}
      {canPledge && choice.value && (
        <PledgeDialog saleId={saleId} giving={giving} choice={choice.value} onClose={close} />
      )}
    </section>
  )
}

interface CardProps {
  readonly title: string
  readonly text: string | undefined
  readonly children: ComponentChildren
}

function Card({ title, text, children }: CardProps): JSX.Element {
  return (
    <article class="panel giving-card" aria-label={title}>
      <h3 dir="auto">{title}</h3>
      {text && (
        <p class="giving-text" dir="auto">
          {text}
        </p>
      )}
      {children}
    </article>
  )
}

interface LevelsProps {
  readonly levels: AppealBody['levels']
  readonly currency: string
  readonly onChoose: (amount: number | undefined) => void
}

function Levels({ levels, currency, onChoose }: LevelsProps): JSX.Element {
  return (
    <div class="giving-levels">
      {(levels.length > 0 ? levels : suggestAmounts(currency)).map(({ amount, label }, at) => (
        <button key={at} type="button" class="button giving-level" onClick={() => onChoose(amount)}>
          <strong>{shortMoney(amount, currency)}</strong>
          {label && <span dir="auto">{label}</span>}
        </button>
      ))}
      <button type="button" class="button giving-other" onClick={() => onChoose(undefined)}>
        {t`Another amount`}
      </button>
    </div>
  )
}

interface ItemOfferProps {
  readonly item: SaleItemBody
  readonly currency: string
  readonly onChoose: () => void
}

function ItemOffer({ item, currency, onChoose }: ItemOfferProps): JSX.Element {
  const left = countLeft(item)
  return (
    <div class="giving-offer">
      <Money class="giving-price" amount={item.price} currency={currency} short />
      {left !== undefined && <span class="pill">{left === 0 ? t`Sold out` : t`${left} left`}</span>}
      {left !== 0 && (
        <button type="button" class="button" aria-label={`${t`Buy`} ${item.title}`} onClick={onChoose}>
          {t`Buy`}
        </button>
      )}
    </div>
  )
}

interface OwnPledgesProps {
  readonly saleId: string
  readonly pledges: readonly PledgeBody[]
}

function OwnPledges({ saleId, pledges }: OwnPledgesProps): JSX.Element {
  const app = useApp()
  async function cancel(pledge: PledgeBody): Promise<void> {
    const text = t`Take back “${describePledge(pledge)}” (${money(pledge.total, pledge.currency)})?`
    if (!(await app.ask({ isOwn: true, text }, t`Take it back`))) return
    await cancelPledge(app.http, saleId, pledge)
  }
  return (
    <section class="panel giving-own" aria-label={t`Your gifts and orders`}>
      <h3>{t`Your gifts and orders`}</h3>
      <ul>
        {pledges.map((pledge) => (
          <li key={pledge.id}>
            <bdi>
              {describePledge(pledge)}
              {pledge.status === 'waiting' && ` (${t`Waiting for staff`})`}
            </bdi>
            <Money amount={pledge.total} currency={pledge.currency} />
            {pledge.invoiceId !== undefined ? (
              <a href={hashOf({ page: 'invoice', id: pledge.invoiceId })}>{t`Invoice`}</a>
            ) : pledge.byStaff ? (
              <span class="hint">{t`Entered by staff`}</span>
            ) : (
              <ActionButton
                class="button button-quiet"
                label={t`Take back`}
                about={describePledge(pledge)}
                onPress={() => cancel(pledge)}
              />
            )}
          </li>
        ))}
      </ul>
    </section>
  )
}
