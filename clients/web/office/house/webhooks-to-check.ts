import { t } from '../../base/text.ts'

/** An operator can add a webhook of the site, which outlives their access. */
export const askToCheckWebhooks = (webhooks: readonly { readonly url: string }[]): string =>
  t`The site’s webhooks go on. Check that these are yours: ${webhooks.map(({ url }) => url).join(', ')}`
