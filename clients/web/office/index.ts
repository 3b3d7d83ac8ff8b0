/**
 * The back office: a seller's sales, one sale, and the operator's view of the house.
 *
 * Invariant: it hides what a role cannot use, but only the house decides what is allowed. Source: docs/reference/spec.md OFFICE.
 */

import type { SaleId } from '../../../protocol/ids.ts'
import type { App, View } from '../base/app.ts'
import { type Child, h } from '../base/dom.ts'
import { type Identity, maySell } from '../base/identity.ts'
import { actions, loaded } from '../base/panels.ts'
import { hashOf, type Route } from '../base/route.ts'
import { t } from '../base/text.ts'
import { ordersPanel } from '../orders/orders-panel.ts'
import { housePanels } from './house.ts'
import { importPanel } from './import.ts'
import { paddlesPanel } from './paddles.ts'
import { lotsPanel, resultsPanel } from './sale.ts'
import { newSalePanel, salesPanel } from './sales.ts'

const link = (route: Route, label: string): HTMLElement =>
  h('a', { class: 'button', href: hashOf(route) }, label)

const head = (title: string, ...links: readonly Child[]): HTMLElement =>
  h('div', { class: 'page-head' }, h('h1', {}, title), actions(...links))

export function officeView(app: App, route: Route): View {
  const leaving = new AbortController()
  return {
    element: h('section', { class: 'page stack' }, ...contentOf(app, route, leaving.signal)),
    title: t`Back office`,
    leave: () => leaving.abort(),
  }
}

function contentOf(app: App, route: Route, signal: AbortSignal): readonly HTMLElement[] {
  const isOperator = app.identity?.roles.includes('operator') === true
  if (!(route.page === 'house' ? isOperator : maySell(app.identity))) {
    const text = h('p', {}, t`You do not have access to this page. Ask the operator for a sign-in link.`)
    return [head(t`Back office`), h('div', { class: 'empty' }, text, link({ page: 'account' }, t`Sign in`))]
  }
  if (route.page === 'house')
    return [head(t`Administration`, link({ page: 'office' }, t`Back office`)), ...housePanels(app)]
  if (route.page === 'manage') return [loaded(() => saleContent(app, route.id as SaleId, signal)).element]
  const orders = ordersPanel(app, app.identity as Identity, isOperator ? 'all' : 'sold')
  signal.addEventListener('abort', orders.leave)
  return [
    head(
      t`Back office`,
      link({ page: 'sell' }, t`Sell one item`),
      isOperator && link({ page: 'house' }, t`Administration`),
    ),
    salesPanel(app),
    orders.element,
    newSalePanel(app),
  ]
}

async function saleContent(app: App, id: SaleId, signal: AbortSignal): Promise<readonly HTMLElement[]> {
  // Only those who hold a sale may read its paddles.
  const [sale] = await Promise.all([app.http.sale(id), app.http.paddles(id, { limit: 1 })])
  const lots = lotsPanel(app, sale)
  return [
    head(sale.title, link({ page: 'sale', id }, t`Catalogue`), link({ page: 'desk', id }, t`Desk`)),
    importPanel(app, sale, signal, lots.reload),
    paddlesPanel(app, sale),
    resultsPanel(app, sale),
    lots.element,
  ]
}
