/**
 * Takes a reader to a paddle: registration for a visitor, the conditions of sale, and then the paddle's status.
 *
 * A visitor fills in one dialog, and is back on the same page with a paddle.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { lacksAcceptance, lacksCard, paddleLine } from '../auction/paddle-words.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { describeMissingCode } from '../base/app.ts'
import { takesCards } from '../base/organisation.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import '../sale/join.css'

const primary = 'button button-primary button-wide button-tall'

interface JoinSaleProps {
  /** Absent for an auction that is not a lot of a sale. The reader then only registers. */
  readonly visit: SaleVisit | undefined
}

/**
 * `join` takes the reader's next step towards a paddle, in a dialog if it needs one, which starts with `note`. The
 * caller renders `dialog`. `onEnd` is called when the step is over, whether or not it succeeded.
 */
export function useJoinDialog(
  visit: SaleVisit | undefined,
  onEnd?: () => void,
  note?: string,
): {
  readonly dialog: JSX.Element | undefined
  readonly join: () => Promise<void>
} {
  const { go, identity, say } = useApp()
  const shown = useSignal<typeof import('./join-dialog.tsx') | undefined>(undefined)
  async function join(): Promise<void> {
    if (identity !== undefined) {
      const { paddle, sale } = visit ?? {}
      if (sale == null || paddle === undefined) return go(hashOf({ page: 'account' }))
      if (paddle !== null && !lacksAcceptance(sale, paddle))
        return say(paddleLine(sale, paddle).title, 'plain')
      if (sale.conditions === undefined) return await visit?.enter().then(onEnd)
    }
    shown.value = await import('./join-dialog.tsx').catch(() => undefined)
    if (shown.value === undefined) say(describeMissingCode(), 'bad')
  }
  const close = (): void => {
    shown.value = undefined
    onEnd?.()
  }
  const code = shown.value
  return { dialog: code && <code.JoinDialog visit={visit} note={note} onClose={close} />, join }
}

/** The one button that brings the reader closer to bidding. It renders nothing for a reader who has no step to take. */
export function JoinButton({ visit }: JoinSaleProps): JSX.Element | null {
  const app = useApp()
  const { dialog, join } = useJoinDialog(visit)
  const { identity } = app
  const sale = visit?.sale ?? undefined
  const paddle = visit?.paddle
  const withDialog = (label: string): JSX.Element => (
    <>
      <ActionButton label={label} class={primary} onPress={() => join()} />
      {dialog}
    </>
  )

  if (identity === undefined) return withDialog(t`Register to bid`)
  if (visit === undefined || sale === undefined || paddle === undefined || sale.sellerId === identity.id)
    return null
  if (paddle === null) return withDialog(sale.needsApproval ? t`Request a paddle` : t`Get a paddle`)
  if (lacksAcceptance(sale, paddle)) return withDialog(t`Read the conditions`)
  if (lacksCard(sale, paddle))
    return <a class={primary} href={hashOf({ page: 'card', id: sale.id })}>{t`Save a card`}</a>
  return null
}

/** Tells the reader who else sees their maxima. */
function Partners({ visit }: JoinSaleProps): JSX.Element | null {
  const names = visit?.paddle?.partnerNames?.join(', ')
  return names ? <span> {t`You share your paddle, bill and maximum bids with ${names}.`}</span> : null
}

/** A shared bill is charged only to the card of its payer. */
const maySaveCard = ({ practice }: SaleBody, { card, linkedTo, status }: PaddleBody): boolean =>
  takesCards.value && !practice && status === 'approved' && card === undefined && linkedTo === undefined

/** The paddle's status, with the button for the next step. `whenReady` replaces the usual advice for a paddle without a limit. */
export function JoinSale({
  visit,
  whenReady,
}: JoinSaleProps & { readonly whenReady?: string | undefined }): JSX.Element | null {
  const { identity } = useApp()
  const { paddle, sale } = visit ?? {}
  if (identity === undefined)
    return (
      <div class="join" data-place="join">
        <JoinButton visit={visit} />
      </div>
    )
  if (sale == null || sale.sellerId === identity.id || paddle === undefined) return null
  const { text, title, tone } = paddleLine(sale, paddle)
  const advice = (tone === 'good' && paddle?.limit === undefined && whenReady) || text
  return (
    <section class="join" data-place="join" aria-label={t`Your paddle`}>
      <p class="join-status" role="status" data-tone={tone}>
        {paddle !== null && (
          <span class="join-paddle" aria-hidden="true">
            {paddle.paddle}
          </span>
        )}
        <span>
          <strong>{title}</strong> <span class="hint">{advice}</span>
          <Partners visit={visit} />
        </span>
      </p>
      <JoinButton visit={visit} />
      {paddle !== null && maySaveCard(sale, paddle) && (
        <a class="button" href={hashOf({ page: 'card', id: sale.id })}>{t`Save a card`}</a>
      )}
    </section>
  )
}
