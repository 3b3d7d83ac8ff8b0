/** Operations that let people share a paddle and a bill, or swap paddles. Source: docs/internals/spec.md COUPLE1 to COUPLE7, GUEST9. */
import { linkBody, swapBody } from '../office/billing/links.ts'
import { purchaseChangeBody } from '../office/billing/resale.ts'
import { byCommand, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const onPaddles = {
  allow: ['seller', 'operator'],
  resource: 'sale-book',
  permission: 'paddles.admit',
  status: 200,
} as const
const refusals = [...decided, 'sale_not_found', 'not_the_seller', 'not_admitted'] as const

export const linkOperations = {
  linkPeople: {
    ...onPaddles,
    method: 'POST',
    path: '/sales/:id/links',
    summary: 'Links two people, who then share a paddle number and a bill, and never bid each other up',
    body: 'linkPeople',
    personFields: ['bidderId', 'withId'],
    answer: linkBody,
    refusals: [...refusals, 'own_auction', 'bidder_blocked', 'related_account', 'over_limit'],
    audit: byCommand(
      { link_paddles: 'Linked two people', regroup_bids: 'Repriced a lot after a link' },
      plain,
    ),
  },
  unlinkPerson: {
    ...onPaddles,
    method: 'DELETE',
    path: '/sales/:id/links/:subject',
    summary: 'Undoes a link: the person gets back their own paddle, bids and unpaid charges',
    personFields: ['subject'],
    answer: purchaseChangeBody,
    refusals,
    audit: byCommand({ unlink_paddle: 'Undid a link' }, plain),
  },
  swapPaddles: {
    ...onPaddles,
    method: 'POST',
    path: '/sales/:id/paddles/swap',
    summary:
      "Swaps two guests' numbers, and moves the chosen entries of staff, which needs `purchases.correct`. Swap again to undo it",
    body: 'swapPaddles',
    answer: swapBody,
    refusals: [...refusals, 'state_changed', 'bidder_blocked', 'related_account', 'over_limit'],
    audit: byCommand({ swap_paddles: 'Swapped two paddles' }, plain),
  },
} as const satisfies Record<string, Operation>
