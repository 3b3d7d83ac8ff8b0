/**
 * Release fixtures of a whole deployment, from 0.4.0 on: guests, drafts, live lots, invoices, cards, donations and a picture.
 * From 0.8.0 on, they also have texts and consent, from 0.9.0 on closing groups and multiplied lots, and from 0.10.0 on
 * a sale that an outage moved.
 *
 *   sale-day-killed       the data directory after SIGKILL: a checkpoint, and log entries after it
 *   sale-day-archive      the archive that `martillo backup` wrote just before
 *   sale-day-continuous   the directory of its continuous backup
 *   sale-day-answers      `KeptSaleDay` as JSON
 *
 * scripts/release/keep-sale-day.ts writes these parts beside the other parts of a release (tests/support/releases.ts).
 */
import type { KeptAnswers } from './kept-start.ts'
import { isAtLeast } from './releases.ts'
import type { FakeStripe } from './stripe/fake-stripe.ts'
import type { LocalTwilio } from './twilio.ts'

export interface KeptSaleDay extends Pick<KeptAnswers, 'killedAtMs' | 'exchanges'> {
  readonly picture: { readonly path: string; readonly base64: string }
}

export const hasTexts = (version: string): boolean => isAtLeast(version, '0.8.0')

/** The settings of the recording, and of the test. Payment links appear only with a Stripe key. */
export const toSaleDaySettings = ({ key, url }: FakeStripe, twilio?: LocalTwilio): NodeJS.ProcessEnv => ({
  ...twilio?.env,
  // The recorded responses state the daily limit, whose default was lower in release 0.8.0.
  ...(twilio && { MARTILLO_TEXTS_PER_DAY: '3000' }),
  MARTILLO_PUBLIC_URL: 'https://gala.example',
  MARTILLO_REQUESTS_BURST: '100000',
  MARTILLO_STRIPE_KEY: key,
  MARTILLO_PAYMENTS_URL: url,
})
