/** Tries a key as guests would use it. Both trials reject with `StripeCallError`. */
import { randomUUID } from 'node:crypto'
import { listStripePermissions } from '../../protocol/office/stripe-permissions.ts'
import type { StripeAdapter } from './adapter.ts'
import { StripeCallError } from './errors.ts'

const refuse = (message: string): StripeCallError =>
  new StripeCallError({ code: 'not_ready', message }, { retryable: false })

/** Checks the key's permissions and the account, and changes nothing. Returns a currency that the account takes. */
export async function tryKey(stripe: StripeAdapter, needsWebhook: boolean): Promise<string> {
  const [missing, account] = await Promise.all([
    stripe.findMissingPermissions(needsWebhook),
    stripe.readAccount(),
  ])
  if (missing.length > 0)
    throw refuse(
      `The key lacks these permissions: ${listStripePermissions(missing)}. Add them in Stripe's dashboard.`,
    )
  if (stripe.isLive && account?.isActivated === false)
    throw refuse("This Stripe account cannot take payments yet. Activate it in Stripe's dashboard.")
  return account?.currency ?? 'USD'
}

interface PageTrial {
  readonly currency: string
  readonly backUrl: string
  readonly methods: readonly string[] | undefined
}

/** Opens a page for a payment and one for saving a card, and expires both. Nobody is given their addresses. */
export async function tryPages(
  stripe: StripeAdapter,
  { backUrl, currency, methods }: PageTrial,
): Promise<void> {
  const start = () => ({ key: `martillo-trial-${randomUUID()}`, metadata: { purpose: 'Test by Martillo' } })
  const page = { currency, successUrl: backUrl, cancelUrl: backUrl }
  async function tryPayment(): Promise<void> {
    const { id } = await stripe.openPaymentPage({
      ...start(),
      ...page,
      // Above the smallest charge in every currency.
      amount: 1_000_000,
      description: 'Test by Martillo',
      // The other methods may not exist in this currency.
      methods: methods && [...new Set([...methods, 'card'])],
    })
    await stripe.expirePage(id)
  }
  async function trySetup(): Promise<void> {
    const customerId = await stripe.createCustomer(start())
    try {
      await stripe.expirePage((await stripe.openSetupPage({ ...start(), ...page, customerId })).id)
    } finally {
      await stripe.removeCustomer(customerId).catch(() => undefined)
    }
  }
  // Each cleans up after itself, even if the other fails.
  for (const result of await Promise.allSettled([tryPayment(), trySetup()]))
    if (result.status === 'rejected') throw result.reason
}
