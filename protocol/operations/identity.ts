/**
 * Operations that keep one account for each person.
 *
 * Source: docs/internals/spec.md PERSON1 to PERSON7.
 */
import { emailCodeChecked, invitationBody, likelyDuplicates, peopleMerged } from '../office/identity.ts'
import { signedInAccount } from '../office/sign-in.ts'
import { byDispatcher, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const signingIn = {
  method: 'POST',
  resource: 'none',
  permission: 'public',
  audit: 'none',
  status: 200,
  refusals: ['not_found'],
} as const

export const identityOperations = {
  checkEmailCode: {
    ...signingIn,
    path: '/sign-in/email/check',
    summary: 'Uses a mailed code, and signs in only if it is clear whose account is meant',
    body: 'checkEmailCode',
    answer: emailCodeChecked,
    refusals: ['not_found', 'state_changed'],
    link: 'account',
  },
  chooseAccount: {
    ...signingIn,
    path: '/sign-in/email/choose',
    summary: 'Signs in as one of the people who share a proven address',
    body: 'chooseAccount',
    answer: signedInAccount,
    refusals: ['not_found', 'terms_invalid', 'state_changed'],
    link: 'none',
  },
  previewInvitation: {
    ...signingIn,
    path: '/sign-in/invitation/preview',
    summary: 'Shows whom an invitation is for, without using it',
    body: 'useInvitation',
    answer: invitationBody,
    link: 'none',
  },
  acceptInvitation: {
    ...signingIn,
    path: '/sign-in/invitation',
    summary: "Exchanges an invitation for the guest's token, once",
    body: 'useInvitation',
    answer: signedInAccount,
    link: 'none',
  },
  listDuplicates: {
    method: 'GET',
    path: '/people/duplicates',
    summary: 'Lists records that are likely to be one person',
    allow: ['operator'],
    resource: 'chosen-sale',
    permission: 'people.manage',
    audit: 'none',
    query: 'duplicates',
    status: 200,
    answer: likelyDuplicates,
    refusals: ['not_found', 'sale_not_found'],
  },
  mergePeople: {
    method: 'POST',
    path: '/buyers/:id/merge',
    summary: 'Merges two records of one person in all sales, which cannot be undone',
    allow: ['operator'],
    resource: 'person',
    permission: 'people.manage',
    audit: byDispatcher('Merged two records of one person', {
      ...plain,
      concerns: ['body.duplicateId'],
      amounts: 'merge',
    }),
    body: 'mergePeople',
    status: 200,
    answer: peopleMerged,
    refusals: [...decided, 'not_found', 'state_changed'],
  },
} as const satisfies Readonly<Record<string, Operation>>
