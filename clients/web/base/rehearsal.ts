/** Keeps a practice sale out of the reader's own pages, except in a tab that came to them from that sale. */
import { isPractice } from '../../../protocol/sales/practice.ts'
import type { Route } from './route.ts'
import { sessionStore } from './storage.ts'

const key = 'martillo.rehearsal'

/** Call on each navigation. Returns whether the page shows a practice sale. */
export function followRehearsal(route: Route): boolean {
  if (!['bids', 'account', 'watching'].includes(route.page)) {
    const id = 'id' in route ? route.id : undefined
    if (isPractice(id)) sessionStore.setItem(key, id?.split(':')[0] ?? '')
    else sessionStore.removeItem(key)
  }
  return Boolean(sessionStore.getItem(key))
}

/** Takes the id of a lot, an invoice or an offer. */
export const isShownHere = (id: string): boolean =>
  !isPractice(id) || id.split(':')[0] === sessionStore.getItem(key)
