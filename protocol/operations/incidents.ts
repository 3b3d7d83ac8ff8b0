/** Operations on incidents. Source: docs/reference/spec.md INCIDENT6. */
import { incidentsBody } from '../incidents.ts'
import { byCommand, outsideSales, plain } from './effects.ts'
import type { Operation } from './operation.ts'

const common = { resource: 'none', status: 200, answer: incidentsBody } as const
const forStaff = {
  ...common,
  allow: ['seller', 'operator'],
  permission: 'lots.manage',
  allowsOwn: true,
} as const

export const incidentOperations = {
  listIncidents: {
    ...forStaff,
    method: 'GET',
    path: '/incidents',
    summary: 'Lists the open incidents of the sales and auctions that the caller runs',
    audit: 'none',
  },
  resumeIncident: {
    ...forStaff,
    method: 'POST',
    path: '/incidents/:id/resume',
    summary: "Lets an incident's lots, sale or job continue, and lists the open incidents",
    audit: byCommand(outsideSales, plain),
  },
  closeIncident: {
    ...common,
    method: 'DELETE',
    path: '/incidents/:id',
    summary: 'Resumes an incident and forgets it for good, so that the failed request can be tried again',
    allow: ['operator'],
    permission: 'deployment.manage',
    audit: byCommand(outsideSales, plain),
  },
} as const satisfies Readonly<Record<string, Operation>>
