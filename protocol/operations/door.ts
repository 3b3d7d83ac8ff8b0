/** Operations for check-in, pledges that wait for staff, and self-checkout. */
import { pledgeMadeBody } from '../office/billing/giving.ts'
import { previewBody } from '../office/billing/previews.ts'
import { billsBody, checkedOutBody, doorBody, doorGuestBody } from '../office/door.ts'
import { byDispatcher, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const staff = ['seller', 'operator'] as const
const changes = [
  ...decided,
  'not_found',
  'sale_not_found',
  'not_the_seller',
  'not_admitted',
  'state_changed',
] as const
const atDoor = {
  allow: staff,
  resource: 'sale',
  permission: 'paddles.admit',
  status: 200,
  answer: doorGuestBody,
} as const

export const doorOperations = {
  showDoor: {
    method: 'GET',
    path: '/sales/:id/door',
    summary: 'Finds guests, counts arrivals, and lists what waits for staff',
    allow: staff,
    resource: 'sale',
    permission: 'paddles.read',
    audit: 'none',
    query: 'door',
    status: 200,
    answer: doorBody,
    refusals: ['not_found', 'sale_not_found', 'not_the_seller'],
  },
  checkIn: {
    ...atDoor,
    method: 'POST',
    path: '/sales/:id/arrivals',
    summary: 'Marks a guest or their substitute as arrived, with their paddle number and corrected details',
    body: 'checkIn',
    personFields: ['bidderId'],
    refusals: [...changes, 'bidder_blocked', 'paddle_taken'],
    audit: byDispatcher('Checked a guest in', {
      ...plain,
      concerns: ['body.bidderId', 'response.id'],
    }),
  },
  undoCheckIn: {
    ...atDoor,
    method: 'DELETE',
    path: '/sales/:id/arrivals/:subject',
    personFields: ['subject'],
    summary:
      "Takes back a guest's arrival, with its sign-in code, that code's session and the details that the door changed. Bids stay, and a substitute gives the seat back",
    refusals: changes,
    audit: byDispatcher('Undid a check-in', {
      ...plain,
      concerns: ['response.seatReturnedTo', 'path.subject'],
    }),
  },
  previewAct: {
    ...atDoor,
    method: 'GET',
    path: '/sales/:id/paddles/:subject/preview',
    personFields: ['subject'],
    summary:
      'Lists the bids, pledges, payments and details that a block or an undone check-in changes or leaves',
    query: 'preview',
    answer: previewBody,
    refusals: ['not_found', 'sale_not_found', 'not_the_seller'],
    audit: 'none',
  },
  approvePledge: {
    method: 'POST',
    path: '/sales/:id/pledges/:pledgeId/approval',
    summary: 'Approves a donation or order that waits for staff. To decline it, cancel it',
    allow: staff,
    resource: 'sale-book',
    permission: 'pledges.enter',
    audit: byDispatcher('Approved a pledge', {
      ...plain,
      concerns: ['response.bidderId'],
      amounts: 'named-record',
    }),
    status: 201,
    answer: pledgeMadeBody,
    refusals: [...changes, 'bidder_blocked', 'amount_invalid'],
  },
  listBills: {
    method: 'GET',
    path: '/buyers/:id/bills',
    summary: "Lists the caller's own total in each sale, including what is not invoiced yet",
    allow: ['bidder'],
    resource: 'none',
    permission: 'bids.place',
    link: 'list',
    audit: 'none',
    query: 'bills',
    status: 200,
    answer: billsBody,
    refusals: ['not_found'],
  },
  checkOut: {
    method: 'POST',
    path: '/sales/:id/self-checkout',
    summary: 'Invoices what the caller owes so far. Later wins and pledges go on a further invoice',
    allow: ['bidder'],
    resource: 'sale-book',
    permission: 'bids.place',
    link: 'path.id',
    audit: 'none',
    body: 'checkOut',
    status: 200,
    answer: checkedOutBody,
    refusals: [...changes, 'balance_changed', 'amount_invalid', 'card_refused'],
  },
} as const satisfies Record<string, Operation>
