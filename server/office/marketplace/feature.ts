/** The routes and rules of independent sellers, and the job that posts the site's webhooks. */

import type { Engine, Job } from '../../engine/feature.ts'
import { marketplacePolicy } from './policy.ts'
import { marketplaceHandlers } from './routes.ts'
import { type SitePoster, SiteWebhookJob } from './site-webhooks.ts'

export const marketplace = {
  routes: [marketplaceHandlers],
  policy: () => marketplacePolicy,
  jobs: (context: Engine & { readonly sitePoster?: SitePoster | undefined }): Job[] => [
    new SiteWebhookJob({ ...context, cluster: context.directCluster, fault: context.faults.report }),
  ],
} as const
