/** Operations for text messages: codes, the status of delivery, and Twilio's reports. See docs/operating/texts.md. */
import { emailCodeChecked } from '../office/identity.ts'
import { textSignInStarted, textStatus } from '../office/texts.ts'
import type { Operation } from './operation.ts'

const posted = { method: 'POST', resource: 'none', permission: 'public', audit: 'none' } as const

export const textOperations = {
  startTextSignIn: {
    ...posted,
    path: '/sign-in/text/start',
    summary: "Texts a code to a buyer's number, or to a number that the caller wants to confirm",
    link: 'account',
    body: 'startTextSignIn',
    status: 200,
    answer: textSignInStarted,
    refusals: ['not_found', 'terms_invalid'],
  },
  checkTextCode: {
    ...posted,
    path: '/sign-in/text/check',
    summary: "Uses a texted code to sign in, or to confirm the caller's number",
    link: 'account',
    body: 'checkTextCode',
    status: 200,
    answer: emailCodeChecked,
    refusals: ['not_found', 'terms_invalid'],
  },
  showTexts: {
    method: 'GET',
    path: '/texts',
    summary: 'How many text messages were sent, and why others did not arrive',
    allow: ['operator'],
    resource: 'none',
    permission: 'deployment.read',
    audit: 'none',
    status: 200,
    answer: textStatus,
    live: { pollMs: 2_000 },
  },
  receiveTwilioEvent: {
    ...posted,
    path: '/twilio/webhook',
    summary: 'Receives a delivery report or a reply that Twilio has signed',
    link: 'none',
    upload: ['application/x-www-form-urlencoded'],
    status: 204,
    refusals: ['not_found', 'field_invalid', 'body_too_large', 'request_timeout'],
  },
} as const satisfies Readonly<Record<string, Operation>>
