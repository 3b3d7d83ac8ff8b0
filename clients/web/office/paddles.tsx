/** The bidders of a sale: approve, refuse, block and set limits. Source: docs/reference/spec.md PADDLE1. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PaddleBody, PaddlesBody, SaleBody } from '../../../protocol/sale-answers.ts'
import { allPages } from '../base/all-pages.ts'
import type { App } from '../base/app.ts'
import { money, typedAmount } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { ActionButton, FieldError, Form, TextField } from '../base/ui/form.tsx'
import { Loaded, useLoad } from '../base/ui/load.tsx'
import { describeSavedCard } from '../invoices/words.ts'
import { confirmDespiteDebts, DebtWarning } from '../staff/debt-warning.tsx'
import { Contact, Name, Panel } from '../staff/parts.tsx'
import { useMay } from '../staff/permissions.tsx'
import { RemovalForm } from '../staff/remove-bids.tsx'
import { Table } from '../staff/table.tsx'
import { useAreCardsOn } from './cards/state.ts'
import { LinkButton } from './links/link-dialog.tsx'
import { changePaddle, type PaddleStatus, paddleStatusWords } from './paddle-changes.ts'

/** Accounts from an integrator's tokens have no name. */
const holderOf = ({ name, bidderId, isErased }: PaddleBody): string =>
  name ?? (isErased ? t`Details erased` : bidderId)

const debtsColumn = [
  t`Debts`,
  ({ bidderId, otherDebts }: PaddleBody) => <DebtWarning personId={bidderId} debts={otherDebts} />,
] as const

/** Waiting requests come first. */
async function loadPaddles({ http }: App, { id }: SaleBody): Promise<PaddleBody[]> {
  const pages = await allPages<number, PaddlesBody>((query) => http.paddles(id, query))
  return pages
    .flatMap(({ paddles }) => paddles)
    .sort((a, b) => Number(b.status === 'waiting') - Number(a.status === 'waiting'))
}

export function PaddlesPanel({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const app = useApp()
  const may = useMay()
  const { currency, id } = sale
  const hasCards = useAreCardsOn()
  const limited = useSignal<PaddleBody | undefined>(undefined)
  const removed = useSignal<PaddleBody | undefined>(undefined)
  const list = useLoad(() => loadPaddles(app, sale), [sale])

  function decisions(paddle: PaddleBody): JSX.Element {
    const button = (label: string, onPress: () => Promise<unknown>): JSX.Element => (
      <ActionButton class="button button-small" label={label} about={holderOf(paddle)} onPress={onPress} />
    )
    const decision = (label: string, status: PaddleStatus): JSX.Element =>
      button(label, async () => {
        if (status !== 'approved' || (await confirmDespiteDebts(app, paddle.otherDebts, t`Approve anyway`)))
          await changePaddle(app.http, sale, paddle, { status }).then(list.reload)
      })
    return (
      <div class="actions">
        {paddle.status === 'approved' ? decision(t`Block`, 'blocked') : decision(t`Approve`, 'approved')}
        {paddle.status === 'waiting' && decision(t`Refuse`, 'refused')}
        {paddle.status === 'blocked' &&
          button(t`Remove bids…`, async () => {
            removed.value = paddle
          })}
        {paddle.linkedTo && <LinkButton saleId={id} linked={paddle} onClosed={list.reload} />}
        {paddle.status !== 'blocked' &&
          button(t`Set limit`, async () => {
            limited.value = paddle
          })}
      </div>
    )
  }
  function closeDialog(): void {
    removed.value = undefined
    limited.value = undefined
    void list.reload()
  }

  return (
    <Panel title={t`Paddles`}>
      <Loaded from={list}>
        {(paddles) => (
          <Table
            rows={paddles}
            keyOf={({ bidderId }) => bidderId}
            empty={t`Nobody has registered yet.`}
            columns={[
              [t`Paddle`, ({ paddle }) => paddle],
              [t`Name`, (paddle) => <Name name={holderOf(paddle)} />],
              [t`Contact`, ({ email, phone }) => <Contact email={email} phone={phone} />],
              [t`Status`, ({ isErased, status }) => (isErased ? t`Cannot bid` : paddleStatusWords[status])],
              paddles.some(({ otherDebts }) => otherDebts) && debtsColumn,
              hasCards && [t`Saved card`, ({ card }) => (card ? describeSavedCard(card) : t`No card`)],
              [t`Bidding limit`, ({ limit }) => limit !== undefined && money(limit, currency), 'end'],
              (may('money.read') || may('desk.read')) && [
                t`Committed at current prices`,
                ({ exposure, linkedTo }) => !linkedTo && money(exposure, currency),
                'end',
              ],
              [t`Actions`, decisions, 'end'],
            ]}
          />
        )}
      </Loaded>
      <div class="actions">
        <a
          class="button"
          href={hashOf({ page: 'office', section: 'people', saleId: id })}
        >{t`Add or invite people`}</a>
        <LinkButton saleId={id} onClosed={list.reload} />
        <ActionButton label={t`Refresh`} onPress={list.reload} />
      </div>
      {limited.value !== undefined && (
        <LimitDialog sale={sale} paddle={limited.value} onClose={closeDialog} />
      )}
      {removed.value !== undefined && (
        <Dialog title={holderOf(removed.value)} onClose={closeDialog}>
          <RemovalForm
            saleId={id}
            bidders={[[removed.value.bidderId, holderOf(removed.value)]]}
            onDone={closeDialog}
          />
        </Dialog>
      )}
    </Panel>
  )
}

interface LimitDialogProps {
  readonly sale: SaleBody
  readonly paddle: PaddleBody
  readonly onClose: () => void
}

function LimitDialog({ sale, paddle, onClose }: LimitDialogProps): JSX.Element {
  const { http } = useApp()
  const typed = useSignal('')
  async function save(): Promise<void> {
    const read = typed.value.trim() === '' ? undefined : typedAmount(typed.value, sale.currency)
    if (read?.ok === false) throw new FieldError('limit', read.doubt ?? t`Enter an amount.`)
    const { bidderId, status } = paddle
    await http.admitBidder(sale.id, { bidderId, status, ...(read && { limit: read.amount }) })
    onClose()
  }
  return (
    <Dialog title={holderOf(paddle)} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={save}>
        <TextField
          label={t`Bidding limit`}
          name="limit"
          value={typed}
          inputMode="decimal"
          hint={t`In ${sale.currency}. Leave it empty to use the sale’s limit.`}
        />
      </Form>
    </Dialog>
  )
}
