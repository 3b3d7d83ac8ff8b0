/** The read of the site's webhooks. */
import { list, record } from '../../../../lib/wire/codec.ts'
import { readOfGroup } from '../../core/read.ts'
import { siteWebhook } from './index.ts'

export const siteWebhooks = readOfGroup({
  code: 560,
  args: record('site webhooks', {}),
  answer: list(siteWebhook),
  scope: () => 'first',
  run: ({ state }) => state.siteWebhooks.all,
})
