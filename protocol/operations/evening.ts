/** Operations that address everyone in a sale. Source: docs/internals/spec.md EVENING1 to EVENING3. */
import { eveningBody } from '../office/evening.ts'
import { byCommand, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const byStaff = {
  method: 'POST',
  allow: ['seller', 'operator'],
  resource: 'sale',
  permission: 'lots.call',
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
    link: 'path.id',
    audit: 'none',
    status: 200,
    answer: eveningBody,
    refusals: ['sale_not_found'],
    live: { sharedBy: ['guests'] },
  },
  announceSale: {
    ...byStaff,
    path: '/sales/:id/announce',
    summary: 'Shows a message on every page of the sale and on the projector, and optionally mails it',
    body: 'announceSale',
    audit: byCommand({ announce_sale: 'Made an announcement' }, plain),
  },
  endAnnouncement: {
    ...byStaff,
    method: 'DELETE',
    path: '/sales/:id/announce',
    summary: 'Takes the announcement down',
    audit: byCommand({ end_announcement: 'Took an announcement down' }, plain),
  },
  switchProjector: {
    ...byStaff,
    path: '/sales/:id/projector',
    summary: 'Chooses the screen that the projector shows',
    body: 'switchProjector',
    audit: byCommand({ switch_projector: 'Switched the projector' }, plain),
  },
} as const satisfies Readonly<Record<string, Operation>>
