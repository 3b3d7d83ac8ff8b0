/**
 * A line of the reader's own lists.
 *
 * It says what it is about and how that stands, with an amount and a moment.
 * Invariant: the whole line is one link.
 */
import { h } from '../base/dom.ts'

export interface OwnRow {
  readonly href: string
  readonly title: HTMLElement
  readonly amount: HTMLElement
  readonly when: string
  /** How it stands, in words, and by what the line is coloured. */
  readonly mark: { readonly text: string; readonly status: string }
}

export function ownRow({ amount, href, mark, title, when }: OwnRow): HTMLElement {
  return h(
    'li',
    {},
    h(
      'a',
      { class: 'row own-bid', href },
      h(
        'span',
        { class: 'row-what' },
        title,
        h('span', { class: 'row-own', 'data-own': mark.status }, mark.text),
      ),
      h('span', { class: 'row-amount' }, amount, h('span', { class: 'row-note' }, when)),
    ),
  )
}
