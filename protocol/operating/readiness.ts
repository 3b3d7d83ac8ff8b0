/** The checks that "Ready for guests?" and `martillo doctor` share. See docs/operating/setup.md. */
import { z } from 'zod'
import { instantMs } from '../values/fields.ts'

/** These outside services have a check once the server has called them. */
const watchedServices = [
  'queue',
  'pictures',
  'identity provider',
  'webhooks',
  'log collector',
  'trace collector',
  'log peers',
  'backup download',
  'reports',
] as const

const readinessCheck = z.strictObject({
  name: z.enum([
    'address',
    'certificate',
    'mail',
    'Stripe',
    'backup',
    'clock',
    'disk space',
    'texts',
    'after-sale',
    'parked',
    'upgrade',
    'site webhooks',
    ...watchedServices,
  ]),
  state: z.enum(['well', 'warning', 'fault']),
  code: z
    .string()
    .describe('Names the result, such as `mail_failing`. Show `text` for a code that you do not know'),
  text: z.string().describe('The result in English, and what to do about it'),
  detail: z.string().describe('The address, number, time or reason within `text`, or an empty string'),
})
export type ReadinessCheck = z.infer<typeof readinessCheck>

/** 200 of GET /house/readiness. */
export const readiness = z.strictObject({
  checks: z.array(readinessCheck),
  auctionTime: instantMs.describe('The time by which lots close'),
})
export type Readiness = z.infer<typeof readiness>

export const orderServiceNames = ['orders', 'payments', 'distribution', 'delivery', 'reporting'] as const

/** One after-sale service, as a server sees it. */
export interface OrderServiceHealth {
  readonly service: (typeof orderServiceNames)[number]
  /** Why the service cannot work. */
  readonly problem?: string
  /** Why its latest call to its provider failed. The service itself works, and retries the call. */
  readonly callProblem?: string
  /** The number of its orders that wait for an operator. Absent if the service did not respond. */
  readonly parked?: number
}
