/**
 * A seller's sales, and the form that creates one.
 *
 * Invariant: sending the same form twice creates one sale.
 */
import type { RequestId, SubjectId } from '../../../protocol/ids.ts'
import { titleLengthMax } from '../../../protocol/limits.ts'
import { newId } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { h } from '../base/dom.ts'
import { field, select, textInput } from '../base/field.ts'
import {
  amountField,
  amountIn,
  form,
  loaded,
  messageOf,
  numberField,
  panel,
  side,
  table,
} from '../base/panels.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { loadHeldSales } from './held-sales.ts'

export function salesPanel(app: App): HTMLElement {
  const { element } = loaded(async () => {
    return [
      table(await loadHeldSales(app), t`You have no sales yet. Create one below.`, [
        [t`Sale`, ({ id, title }) => h('a', { href: hashOf({ page: 'manage', id }) }, title)],
        [t`Lots`, ({ lots }) => String(lots), 'end'],
        [t`Paddles`, ({ paddles }) => String(paddles), 'end'],
        [
          t`Actions`,
          ({ id }) => h('a', { class: 'button button-small', href: hashOf({ page: 'desk', id }) }, t`Desk`),
          'end',
        ],
      ]),
    ]
  })
  return panel(t`Sales`, element)
}

/** A checkbox for each invited clerk, whose account name nobody knows. Only an operator may list them. */
function clerkChoices(app: App): { readonly element: HTMLElement; chosen(): readonly string[] } {
  const legend = h('legend', { class: 'field-label' }, t`Staff who work on this sale`)
  const element = h('fieldset', { class: 'office-choices', hidden: true }, legend)
  if (app.identity?.roles.includes('operator'))
    app.http.staff().then(
      ({ staff }) => {
        for (const { id, name } of staff.filter(({ role }) => role === 'seller')) {
          element.append(h('label', { class: 'check' }, h('input', { type: 'checkbox', value: id }), name))
          element.hidden = false
        }
      },
      (error: unknown) => app.say(messageOf(error), 'bad'),
    )
  const chosen = (): string[] =>
    [...element.querySelectorAll<HTMLInputElement>(':checked')].map(({ value }) => value)
  return { element, chosen }
}

export function newSalePanel(app: App): HTMLElement {
  const optional = true
  const percent = { max: 100, step: 0.01 }
  const title = field('sale-title', t`Title`, textInput({ required: true, maxlength: titleLengthMax }))
  const place = field('sale-place', t`Venue`, textInput({ maxlength: titleLengthMax }), { optional })
  const codes = Intl.supportedValuesOf('currency').map((code) => [code, code] as const)
  const currency = field('sale-currency', t`Currency`, select(codes, 'USD'))
  const premium = numberField('sale-premium', t`Buyer’s premium (%)`, 0, percent)
  const tax = numberField('sale-tax', t`Tax (%)`, 0, percent)
  const bases = [
    ['premium', t`Premium only`],
    ['hammer', t`Hammer price only`],
    ['both', t`Both`],
  ] as const
  const taxOn = field('sale-tax-on', t`Tax applies to`, select(bases, 'premium'))
  const limit = amountField('sale-limit', t`Limit per bidder`)
  const clerks = field('sale-clerks', t`Clerks`, textInput(), {
    optional,
    hint: t`Account names, separated by commas.`,
  })
  const staff = clerkChoices(app)
  const approval = h('input', { type: 'checkbox' })
  const fields = [
    side(title, place, currency),
    side(premium, tax, taxOn),
    side(limit, clerks),
    staff.element,
    h('label', { class: 'check' }, approval, t`Approve each bidder`),
  ]
  let key: RequestId | undefined
  const element = form(t`Create sale`, fields, async () => {
    const most = amountIn(limit, currency.control.value)
    const basisPoints = Math.round(premium.control.valueAsNumber * 100)
    const terms = {
      title: title.control.value.trim(),
      ...(place.control.value.trim() !== '' && { place: place.control.value.trim() }),
      currency: currency.control.value,
      charges: {
        premium: basisPoints === 0 ? [] : [{ from: 0, basisPoints }],
        taxBasisPoints: Math.round(tax.control.valueAsNumber * 100),
        taxOn: taxOn.control.value as (typeof bases)[number][0],
        feePerLot: 0,
      },
      ...(most !== undefined && { limit: most }),
      auctioneers: [
        ...new Set([...clerks.control.value.split(/[\s,]+/).filter(Boolean), ...staff.chosen()]),
      ] as SubjectId[],
      needsApproval: approval.checked,
    }
    key ??= newId() as RequestId
    const { id } = await app.http.createSale(terms, key)
    app.go(hashOf({ page: 'manage', id }))
    return t`Saved.`
  })
  element.addEventListener('input', () => {
    key = undefined
  })
  return panel(t`New sale`, element)
}
