/**
 * The bidders of a sale: approve, refuse, block, set limits.
 *
 * Invariant: a change of status keeps a bidder's own limit. Source: docs/reference/spec.md PADDLE1.
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { PaddleBody, PaddlesBody, SaleBody } from '../../../protocol/sale-answers.ts'
import type { App } from '../base/app.ts'
import { h } from '../base/dom.ts'
import { field, textInput } from '../base/field.ts'
import { money } from '../base/money-text.ts'
import {
  action,
  actions,
  allPages,
  amountField,
  amountIn,
  form,
  loaded,
  panel,
  side,
  table,
} from '../base/panels.ts'
import { t } from '../base/text.ts'

type Status = PaddleBody['status']

const statusWords: Readonly<Record<Status, string>> = {
  waiting: t`Pending`,
  approved: t`Approved`,
  refused: t`Refused`,
  blocked: t`Blocked`,
}

export function paddlesPanel(app: App, sale: SaleBody): HTMLElement {
  const { currency, id } = sale

  function decisions({ bidderId, deposit = 0, limit, paddle, status: now }: PaddleBody): HTMLElement {
    // A limit that follows from the sale or from a deposit must not become a fixed one.
    const derived = [sale.limit, sale.deposit && 0, sale.deposit && deposit * sale.deposit.multiple]
    const own = limit === undefined || derived.includes(limit) ? {} : { limit }
    const decision = (label: string, status: Status) =>
      action(app, label, String(paddle), () =>
        app.http.admitBidder(id, { bidderId, status, ...own }).then(list.reload),
      )
    return actions(
      now === 'approved' ? decision(t`Block`, 'blocked') : decision(t`Approve`, 'approved'),
      now === 'waiting' && decision(t`Refuse`, 'refused'),
    )
  }
  const list = loaded(async () => {
    const pages = await allPages<number, PaddlesBody>((query) => app.http.paddles(id, query))
    const pendingFirst = pages
      .flatMap(({ paddles }) => paddles)
      .sort((a, b) => Number(b.status === 'waiting') - Number(a.status === 'waiting'))
    return [
      table(pendingFirst, t`Nobody has registered yet.`, [
        [t`Paddle`, ({ bidderId, paddle }) => `${paddle} · ${bidderId}`],
        [t`Status`, ({ status }) => statusWords[status]],
        [t`Bidding limit`, ({ limit }) => limit !== undefined && money(limit, currency), 'end'],
        [t`Committed at current prices`, ({ exposure }) => money(exposure, currency), 'end'],
        [t`Actions`, decisions, 'end'],
      ]),
    ]
  })

  const bidder = field('paddle-bidder', t`Account name`, textInput({ required: true }))
  const most = amountField('paddle-limit', t`Bidding limit`)
  const admit = form(t`Save`, [side(bidder, most)], async () => {
    const limit = amountIn(most, currency)
    const bidderId = bidder.control.value.trim() as SubjectId
    const { paddle } = await app.http.admitBidder(id, {
      bidderId,
      status: 'approved',
      ...(limit !== undefined && { limit }),
    })
    await list.reload()
    return t`Paddle ${paddle} is approved.`
  })
  const more = h('details', { class: 'details' }, h('summary', {}, t`Add a bidder or change a limit`), admit)
  return panel(t`Paddles`, list.element, more)
}
