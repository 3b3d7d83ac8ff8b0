/**
 * Operations with which staff find and add people.
 *
 * Source: docs/reference/protocol.md, "People".
 */
import { peopleBody, peopleImportedBody, personAddedBody } from '../office/guests.ts'
import { personMessagesBody, personOverviewBody } from '../office/person-overview.ts'
import { resultsImportedBody } from '../office/platform-results.ts'
import { byDispatcher, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const staff = ['seller', 'operator'] as const
const held = ['not_found', 'sale_not_found', 'not_the_seller'] as const

/** The handler chooses what the caller's position in each sale shows. */
const ofPerson = {
  method: 'GET',
  allow: staff,
  resource: 'none',
  permission: 'sale.read',
  allowsOwn: true,
  audit: 'none',
  status: 200,
} as const

export const guestOperations = {
  listPeople: {
    method: 'GET',
    path: '/people',
    summary: 'Lists or searches people; sellers see only the people in their sales',
    allow: staff,
    resource: 'chosen-sale',
    permission: 'paddles.read',
    audit: 'none',
    query: 'people',
    status: 200,
    answer: peopleBody,
    refusals: held,
  },
  showPerson: {
    ...ofPerson,
    path: '/people/:id/overview',
    summary: "A person's details and sales, with their paddle, bids, wins and pledges in one sale",
    query: 'personOverview',
    answer: personOverviewBody,
    refusals: ['not_found'],
  },
  listPersonMessages: {
    ...ofPerson,
    path: '/people/:id/messages',
    summary: "Lists a person's invitations, invoices, receipts, statements and letters by e-mail",
    answer: personMessagesBody,
  },
  addPerson: {
    method: 'POST',
    path: '/people',
    summary: 'Adds a person, optionally with a paddle in a sale',
    allow: staff,
    resource: 'chosen-sale',
    permission: 'paddles.admit',
    audit: byDispatcher('Added a guest', { ...plain, concerns: ['response.id'], record: 'response.id' }),
    body: 'addPerson',
    status: 201,
    answer: personAddedBody,
    refusals: [...decided, ...held, 'likely_duplicate', 'paddle_taken'],
  },
  importPeople: {
    method: 'POST',
    path: '/people/import',
    summary: 'Imports a batch of a guest list; repeating it adds nobody twice',
    allow: staff,
    resource: 'chosen-sale',
    permission: 'paddles.admit',
    audit: byDispatcher('Imported guests', plain),
    body: 'importPeople',
    status: 200,
    answer: peopleImportedBody,
    refusals: [...decided, ...held],
  },
  importResults: {
    method: 'POST',
    path: '/sales/:id/results/import',
    summary: "Imports a batch of an outside platform's results and buyers; repeating it sells nothing twice",
    allow: staff,
    resource: 'sale',
    permission: 'results.import',
    audit: byDispatcher('Imported results', { ...plain, voids: 'imported-lots' }),
    body: 'importResults',
    status: 200,
    answer: resultsImportedBody,
    refusals: [...decided, ...held, 'bidders_reconnecting'],
  },
} as const satisfies Readonly<Record<string, Operation>>
