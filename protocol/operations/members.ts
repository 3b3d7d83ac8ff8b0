/** Operations on the members of a cluster. Source: docs/operating/members.md. */
import { invitationBody, membersBody } from '../operating/members.ts'
import { byCommand, byDispatcher, outsideSales, plain } from './effects.ts'
import type { Operation } from './operation.ts'

const common = { allow: ['operator'], resource: 'none' } as const

export const memberOperations = {
  listMembers: {
    ...common,
    method: 'GET',
    path: '/members',
    summary: 'Lists the machines of the cluster, and says how many of them can fail',
    permission: 'deployment.read',
    audit: 'none',
    status: 200,
    answer: membersBody,
    live: { pollMs: 2_000 },
  },
  inviteMember: {
    ...common,
    method: 'POST',
    path: '/members/invitations',
    summary: 'Creates an invitation with which one machine can join, and get all data and keys',
    permission: 'deployment.manage',
    audit: byDispatcher(outsideSales, plain),
    body: 'inviteMember',
    status: 201,
    answer: invitationBody,
    refusals: ['state_changed'],
  },
  removeMember: {
    ...common,
    method: 'DELETE',
    path: '/members/:id',
    summary: 'Removes a machine for good, and lists the rest. It can return only as a new member',
    permission: 'deployment.manage',
    audit: byCommand(outsideSales, plain),
    status: 200,
    answer: membersBody,
    refusals: ['state_changed'],
  },
} as const satisfies Readonly<Record<string, Operation>>
