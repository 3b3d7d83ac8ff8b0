/**
 * The search, filters and sort order of a catalogue.
 *
 * Invariant: every choice is in the address, so it survives a reload and can be shared.
 */
import type { AuctionView } from '../../../protocol/auction-view.ts'
import { detailsOf } from '../../../protocol/lot-details.ts'
import { isEnded } from '../../core/index.ts'
import { button, h, setAttribute } from '../base/dom.ts'
import { field, select, textInput } from '../base/field.ts'
import { typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import type { OwnMarks } from '../browse/own-mark.ts'

const parts = {
  all: { label: t`All lots`, empty: t`There are no lots yet.` },
  coming: { label: t`Remaining`, empty: t`All lots have closed.` },
  over: { label: t`Results`, empty: t`No lots have closed yet.` },
  own: { label: t`Your bids`, empty: t`You have not bid in this sale yet.` },
} as const
type Part = keyof typeof parts

const priceOf = ({ openingBid, price }: AuctionView): number => price ?? openingBid

const orders = new Map<string, (a: AuctionView, b: AuctionView) => number>([
  ['closing', (a, b) => Number(isEnded(a)) - Number(isEnded(b)) || a.closesAt - b.closesAt],
  ['lowest', (a, b) => priceOf(a) - priceOf(b)],
  ['highest', (a, b) => priceOf(b) - priceOf(a)],
])

/** A lot without an estimate in figures counts by its opening bid. */
function lowEstimateOf({ item, openingBid }: AuctionView): number {
  const { estimate } = detailsOf(item)
  return typeof estimate === 'object' ? estimate.low : openingBid
}

/** Stands in for the search while that is loading, or if the network fails. */
const hasInTitle = ({ title }: AuctionView, words: string): boolean =>
  title.toLowerCase().includes(words.toLowerCase())

function controlsOf(given: URLSearchParams) {
  const input = (name: string, attributes = {}) => textInput({ value: given.get(name) ?? '', ...attributes })
  const words = t`Search the lots`
  return {
    q: input('q', { type: 'search', id: 'lot-search', placeholder: words, 'aria-label': words }),
    tag: input('tag'),
    max: input('max', { inputmode: 'decimal' }),
    sort: select(
      [
        ['', t`Lot number`],
        ['closing', t`Ending soon`],
        ['lowest', t`Lowest price`],
        ['highest', t`Highest price`],
      ],
      given.get('sort') ?? '',
    ),
  }
}

/** `marks`: absent for a reader who is not signed in. */
export function catalogueFilters(marks: OwnMarks | undefined, changed: () => void) {
  const [path, query] = location.hash.split('?')
  const given = new URLSearchParams(query)
  const names = (Object.keys(parts) as Part[]).filter((name) => name !== 'own' || marks !== undefined)
  let part = names.find((name) => name === given.get('show')) ?? 'all'
  const controls = controlsOf(given)
  const { max, q, sort, tag } = controls
  const maxField = field('lot-max', t`Estimate up to`, max)
  const choices = names.map((name) =>
    button(parts[name].label, () => choose(name), {
      class: 'segment',
      'aria-pressed': String(name === part),
    }),
  )
  const fields = [field('lot-sort', t`Sort by`, sort), field('lot-tag', t`Tag`, tag), maxField]
  const element = h(
    'div',
    { class: 'catalogue-tools' },
    h('div', { class: 'segments', role: 'group', 'aria-label': t`Filter lots` }, ...choices),
    h('div', { class: 'tag-filter' }, q),
    h(
      'details',
      { class: 'details', open: fields.some(({ control }) => control.value !== '') },
      h('summary', {}, t`Filter and sort`),
      h('div', { class: 'catalogue-filters' }, ...fields.map((one) => one.element)),
    ),
  )
  element.addEventListener('input', () => choose(part))
  let isFound: ((lot: AuctionView, words: string) => boolean) | undefined
  q.addEventListener('focus', loadSearch)
  q.addEventListener('input', loadSearch)
  if (q.value !== '') void loadSearch()

  async function loadSearch(): Promise<void> {
    if (isFound !== undefined) return
    const code = await import('./lot-search.ts').catch(() => undefined)
    isFound = code?.isFound
    changed()
  }

  function choose(next: Part): void {
    part = next
    for (const [at, choice] of choices.entries())
      setAttribute(choice, 'aria-pressed', String(names[at] === part))
    const chosen = new URLSearchParams(part === 'all' ? {} : { show: part })
    for (const [name, { value }] of Object.entries(controls)) if (value !== '') chosen.set(name, value)
    changed()
    history.replaceState(null, '', chosen.size === 0 ? path : `${path}?${chosen}`)
  }

  function isInPart(lot: AuctionView): boolean {
    if (part === 'own') return (marks?.get(lot.id)?.status ?? 'none') !== 'none'
    return part === 'all' || isEnded(lot) === (part === 'over')
  }

  function apply(lots: readonly AuctionView[]): readonly AuctionView[] {
    const [words, tagged] = [q.value.trim(), tag.value.trim().toLowerCase()]
    const most = max.value.trim() === '' ? undefined : lots[0] && typedAmount(max.value, lots[0].currency)
    maxField.fault(most?.ok === false ? (most.doubt ?? t`Enter an amount.`) : undefined)
    const found = lots
      .filter((lot) => isInPart(lot) && (words === '' || (isFound ?? hasInTitle)(lot, words)))
      .filter(({ tags }) => tagged === '' || tags.some((one) => one.toLowerCase().startsWith(tagged)))
      .filter((lot) => most?.ok !== true || lowEstimateOf(lot) <= most.amount)
    return orders.has(sort.value) ? found.sort(orders.get(sort.value)) : found
  }

  const emptyText = () =>
    (q.value + tag.value + max.value).trim() === '' ? parts[part].empty : t`No lots match.`
  return { element, apply, emptyText }
}
