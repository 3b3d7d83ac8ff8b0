/** Operations that set up mail, texts, cards and the backup, and check the result. See docs/operating/setup.md. */

import { setupStatus } from '../office/setup.ts'
import { readiness } from '../operating/readiness.ts'
import { byDispatcher, outsideSales, plain } from './effects.ts'
import type { Operation } from './operation.ts'

const forOperators = { allow: ['operator'], resource: 'none', status: 200 } as const
const read = { ...forOperators, permission: 'deployment.read', audit: 'none' } as const
const change = {
  ...forOperators,
  permission: 'deployment.manage',
  answer: setupStatus,
  refusals: ['state_changed', 'terms_invalid'],
} as const

const ofSetup = { ...plain, amounts: 'setup' } as const

export const setupOperations = {
  showReadiness: {
    method: 'GET',
    path: '/house/readiness',
    summary:
      'Checks the public address, certificate, mail, Stripe, backup, clock, disk space and after-sale services',
    ...read,
    answer: readiness,
    live: { pollMs: 2_000 },
  },
  showSetup: {
    method: 'GET',
    path: '/house/setup',
    summary: 'Returns the settings of mail, texts, cards and the backup, without their secrets',
    ...read,
    answer: setupStatus,
    live: { pollMs: 2_000 },
  },
  setUpMail: {
    method: 'POST',
    path: '/house/setup/mail',
    summary: 'Sends a test message through a mail server, and uses that server if it accepts',
    ...change,
    body: 'setUpMail',
    audit: byDispatcher(outsideSales, ofSetup),
  },
  setUpTexts: {
    method: 'POST',
    path: '/house/setup/texts',
    summary: 'Sends a test message through Twilio, and uses that account if it accepts',
    ...change,
    body: 'setUpTexts',
    audit: byDispatcher(outsideSales, ofSetup),
  },
  setUpCards: {
    method: 'POST',
    path: '/house/setup/cards',
    summary: "Tests a Stripe key, registers Stripe's webhook, and uses the key",
    ...change,
    body: 'setUpCards',
    audit: byDispatcher(outsideSales, ofSetup),
  },
  setUpBackup: {
    method: 'POST',
    path: '/house/setup/backup',
    summary: 'Tests a folder or bucket, and sends the continuous backup there',
    ...change,
    body: 'setUpBackup',
    audit: byDispatcher(outsideSales, ofSetup),
  },
  turnOffSetup: {
    method: 'POST',
    path: '/house/setup/off',
    summary: 'Turns mail, texts, cards or the backup off, and forgets its settings',
    ...change,
    body: 'turnOffSetup',
    audit: byDispatcher(outsideSales, ofSetup),
  },
} as const satisfies Readonly<Record<string, Operation>>
