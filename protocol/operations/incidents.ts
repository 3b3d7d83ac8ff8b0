/** Operations on incidents and unfinished work. Source: docs/internals/spec.md INCIDENT6, INTENT3. */
import { incidentsBody, unfinishedWorkBody } from '../operating/incidents.ts'
import { byCommand, byDispatcher, outsideSales, plain } from './effects.ts'
import type { Operation } from './operation.ts'

const common = { resource: 'none', status: 200, answer: incidentsBody } as const
const forStaff = {
  ...common,
  allow: ['seller', 'operator'],
  permission: 'lots.manage',
  allowsOwn: true,
} as const
const onWork = {
  ...common,
  answer: unfinishedWorkBody,
  allow: ['operator'],
  permission: 'deployment.manage',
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
  listUnfinishedWork: {
    ...onWork,
    method: 'GET',
    path: '/unfinished-work',
    summary: 'Lists work across sales, such as a set-off or a merge, that is not finished after 5 seconds',
    audit: 'none',
  },
  abandonWork: {
    ...onWork,
    method: 'POST',
    path: '/unfinished-work/:id/abandon',
    summary: 'Gives up unfinished work for good, takes back what is half done, and lists the rest',
    audit: byDispatcher(outsideSales, plain),
    refusals: ['outcome_unknown'],
  },
} as const satisfies Readonly<Record<string, Operation>>
