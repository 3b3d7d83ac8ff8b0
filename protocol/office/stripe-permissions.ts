/** What a restricted Stripe key must be allowed to do. This file does not import zod, so pages can load it. */
export const stripePermissions = {
  'Checkout Sessions': 'write',
  Customers: 'write',
  'Payment Intents': 'write',
  'Charges and Refunds': 'write',
  'Payment Methods': 'read',
  Disputes: 'read',
  Events: 'read',
  /** Only to register the webhook. */
  'Webhook Endpoints': 'write',
} as const

export type StripePermission = keyof typeof stripePermissions

export const listStripePermissions = (
  names = Object.keys(stripePermissions) as readonly StripePermission[],
): string => names.map((name) => `${name} (${stripePermissions[name]})`).join(', ')
