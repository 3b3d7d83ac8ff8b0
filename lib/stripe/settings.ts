/** Stripe's settings. Servers and the payments service both declare them, and need the same values. */
import { type ConfigOf, integer, isHttpUrl, list, text } from '../runtime/config.ts'

/** Stripe's payment methods whose result is known before the buyer leaves the page. `card` includes Apple Pay and Google Pay. */
export const immediateMethods: readonly string[] = [
  ...'card link alipay amazon_pay cashapp grabpay mobilepay paypal revolut_pay swish twint wechat_pay'.split(
    ' ',
  ),
  ...'bancontact blik eps fpx ideal p24 paynow pix promptpay affirm afterpay_clearpay klarna'.split(' '),
]

export const isLiveKey = (key: string): boolean => /^[a-z]+_live_/.test(key)

export const stripeAccountSettings = {
  stripeKey: {
    is: text().optional(),
    secret: true,
    doc: 'Stripe secret key. Setting it turns on card payments. Set it on all servers, and on the payments service if you run one',
  },
  paymentsUrl: {
    is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
    takesLogin: true,
    doc: "URL of your own payment provider (docs/guides/integrate.md). With stripeKey it is the address of Stripe's API, by default https://api.stripe.com",
  },
} as const

/** The settings that only servers need. */
export const stripeServerSettings = {
  stripeWebhookSecret: {
    is: text()
      .refine((value) => /^whsec_\S+$/.test(value), 'must be the signing secret, which begins with whsec_')
      .optional(),
    secret: true,
    doc: "Signing secret of Stripe's webhook for /stripe/webhook. Without it, reconciliation alone finds the payments",
  },
  stripeMethods: {
    is: list(
      (entry) => /^[a-z][a-z0-9_]*$/.test(entry),
      "must be Stripe's names of payment methods, such as card,sepa_debit",
    )
      .refine((entries) => entries.length > 0, 'must name a payment method')
      .optional(),
    doc: "Payment methods that a buyer may use for an invoice, if they are enabled in Stripe's dashboard, such as card,sepa_debit. Default: cards, wallets and other methods with an immediate result",
  },
  stripeReconcileMs: {
    is: integer(100, 3_600_000).default(15_000),
    doc: 'Interval at which one server asks Stripe for payments, refunds and disputes that no webhook has reported. It is 40 times as long while card payments are idle',
  },
} as const

export type StripeConfig = ConfigOf<typeof stripeAccountSettings & typeof stripeServerSettings>

export const stripeRule = {
  reason: 'MARTILLO_STRIPE_WEBHOOK_SECRET needs a key; set MARTILLO_STRIPE_KEY too',
  holds: (config: StripeConfig): boolean =>
    config.stripeWebhookSecret === undefined || config.stripeKey !== undefined,
}
