/** The doctor's check of Stripe. Its requests change nothing. */
import { isHttpUrl } from '../../lib/runtime/config.ts'
import { tryKey } from '../../lib/stripe/trial.ts'

export interface Finding {
  readonly name: string
  readonly state: 'well' | 'warning' | 'fault'
  readonly text: string
}

const responseWaitMs = 10_000

/** Returns nothing without a key. */
export async function checkStripe(env: Readonly<Record<string, string | undefined>>): Promise<Finding[]> {
  const key = env['MARTILLO_STRIPE_KEY']
  const url = env['MARTILLO_PAYMENTS_URL'] || undefined
  // The check of the settings reports an invalid address.
  if (!key || (url !== undefined && !isHttpUrl(url))) return []
  const found = (state: Finding['state'], text: string): Finding => ({ name: 'Stripe', state, text })
  if (key.startsWith('pk_'))
    return [
      found(
        'fault',
        'MARTILLO_STRIPE_KEY is a publishable key: use the secret key, which begins with sk_ or rk_',
      ),
    ]
  const { StripeAdapter } = await import('../../lib/stripe/adapter.ts')
  const stripe = new StripeAdapter({ key, url, timeoutMs: responseWaitMs })
  try {
    await tryKey(stripe, false)
  } catch (error) {
    return [found('fault', `${url ?? 'api.stripe.com'}: ${(error as Error).message}`)]
  } finally {
    stripe.close()
  }
  const source = env['MARTILLO_STRIPE_WEBHOOK_SECRET']
    ? 'webhooks and reconciliation'
    : 'reconciliation alone'
  const accepted = `the key is accepted, and payments are found by ${source}`
  const findings = [
    !stripe.isLive
      ? found('warning', `${accepted}. It is a test key, so no money moves`)
      : found('well', accepted),
  ]
  if (!env['MARTILLO_PUBLIC_URL']) {
    const text =
      "pay links in e-mail and QR codes use this machine's own address: set MARTILLO_PUBLIC_URL if buyers use another"
    findings.push({ name: 'pay links', state: 'warning', text })
  }
  return findings
}
