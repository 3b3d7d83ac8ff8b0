/** Operations that address everyone in a sale. Source: docs/reference/spec.md EVENING1 to EVENING3. */
import { eveningBody } from '../evening.ts'
import { decided, type Operation } from './operation.ts'

const byStaff = {
  method: 'POST',
  allow: ['seller', 'operator'],
  resource: 'sale',
  permission: 'lots.call',
  audit: 'command',
  status: 200,
  answer: eveningBody,
  refusals: [...decided, 'sale_not_found', 'not_the_seller', 'state_changed'],
} as const

export const eveningOperations = {
  showEvening: {
    method: 'GET',
    path: '/sales/:id/evening',
    summary: "Returns the sale's announcement, and the projector's screen",
    resource: 'sale',
    permission: 'public',
    audit: 'none',
    status: 200,
    answer: eveningBody,
    refusals: ['sale_not_found'],
  },
  announceSale: {
    ...byStaff,
    path: '/sales/:id/announce',
    summary: 'Shows a message on every page of the sale and on the projector, and optionally mails it',
    body: 'announceSale',
  },
  endAnnouncement: {
    ...byStaff,
    method: 'DELETE',
    path: '/sales/:id/announce',
    summary: 'Takes the announcement down',
  },
  switchProjector: {
    ...byStaff,
    path: '/sales/:id/projector',
    summary: 'Chooses the screen that the projector shows',
    body: 'switchProjector',
  },
} as const satisfies Readonly<Record<string, Operation>>
