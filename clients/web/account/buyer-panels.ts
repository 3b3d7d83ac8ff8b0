/**
 * A buyer's own panels: the cost of its wins, its profile, its webhooks.
 *
 * Invariant: amounts of different currencies are never added up.
 */

import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { nameLengthMax } from '../../../protocol/limits.ts'
import { lotOfId } from '../../../protocol/lots.ts'
import { addCapped } from '../../../protocol/money.ts'
import type { BuyerProfileBody } from '../../../protocol/page-answers.ts'
import type { PurchasesBody } from '../../../protocol/sale-answers.ts'
import { ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { h, show } from '../base/dom.ts'
import { field, textInput } from '../base/field.ts'
import type { Identity } from '../base/identity.ts'
import { money } from '../base/money-text.ts'
import { allPages, form, hint, loaded, panel, table } from '../base/panels.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { tagsOf } from '../office/sell-form.ts'
import { ownResults } from './own-results.ts'
import { pushSwitch } from './push.ts'
import { webhooksOf } from './webhooks.ts'

const salesMax = 20

function ifMissing(error: unknown): undefined {
  if (!(error instanceof ProblemError && error.problem.status === 404)) throw error
}

/** What the reader's lots cost in each of its latest sales. Hidden until it wins one. */
export function costsPanel(app: App, { id: buyerId }: Identity) {
  const { http } = app
  let won: readonly AuctionId[] = []
  async function costOf(id: SaleId) {
    const sale = await http.sale(id)
    const pages = await allPages<string, PurchasesBody>((query) => http.purchases(id, query))
    const own = pages.flatMap(({ purchases }) => purchases).filter(({ bidderId }) => bidderId === buyerId)
    return { ...sale, own, total: own.reduce((sum, { total }) => addCapped(sum, total), 0) }
  }
  const list = loaded(async () => {
    const sales = [...new Set(won.flatMap((id) => lotOfId(id)?.saleId ?? []))].slice(-salesMax).reverse()
    const costs = await Promise.all(sales.map((id) => costOf(id).catch(ifMissing)))
    return [
      table(
        costs.filter((cost) => cost !== undefined),
        t`Nothing here yet.`,
        [
          [t`Sale`, ({ id, title }) => h('a', { href: hashOf({ page: 'sale', id }) }, title)],
          [t`Lots`, ({ own }) => own.map(({ lot }) => t`Lot ${lot}`).join(', ')],
          [t`Total`, ({ currency, total }) => money(total, currency), 'end'],
        ],
      ),
    ]
  })
  const element = panel(
    t`Totals by sale`,
    list.element,
    hint(t`Includes premium, tax and fees. Payments are not deducted.`),
  )
  show(element, false)
  const own = ownResults(app, () => {
    const now = [...own.results.values()]
      .filter(({ auctionId, status }) => status === 'won' && lotOfId(auctionId))
      .map(({ auctionId }) => auctionId)
    if (now.join() === won.join()) return
    won = now
    show(element, won.length > 0)
    void list.reload()
  })
  return { element, leave: own.leave }
}

export function profilePanel(app: App, identity: Identity): HTMLElement {
  const { element } = loaded(async () => {
    // A bidder who came by a link or by single sign-on has no profile until it saves one.
    const buyer = await app.http.buyer(identity.id as SubjectId).catch(ifMissing)
    return [
      profileForm(app, identity, buyer),
      buyer && (await pushSwitch(app, buyer.id)),
      buyer &&
        h(
          'details',
          { class: 'details' },
          h('summary', {}, t`Webhooks`),
          h('div', { class: 'stack' }, ...webhooksOf(app, buyer.id, buyer.endpoint)),
        ),
    ]
  })
  return panel(t`Profile and notifications`, element)
}

function profileForm(app: App, identity: Identity, buyer: BuyerProfileBody | undefined): HTMLElement {
  const value = buyer?.name ?? identity.name ?? ''
  const name = field(
    'profile-name',
    t`Your name`,
    textInput({ required: true, maxlength: nameLengthMax, value }),
  )
  const interests = field(
    'profile-interests',
    t`Interests`,
    textInput({ value: buyer?.interests.join(', ') ?? '' }),
    {
      optional: true,
      hint: t`Separate tags with commas. We will notify you of matching auctions.`,
    },
  )
  return form(t`Save`, [name.element, interests.element], async () => {
    const saved = await app.http.registerBuyer({
      name: name.control.value.trim(),
      interests: tagsOf(interests.control.value),
      ...(buyer?.endpoint !== undefined && { endpoint: buyer.endpoint }),
    })
    // The token in the answer has only the role of a bidder, so the reader keeps its own.
    app.signIn(identity.token, saved.name, '#/account')
    app.say(t`Saved.`, 'good')
    return ''
  })
}
