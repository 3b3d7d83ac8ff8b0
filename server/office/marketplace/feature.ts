/** The routes and rules of independent sellers, and the job that posts the site's webhooks. */

import type { Policy } from '../../engine/access/rules.ts'
import type { Engine, Job } from '../../engine/feature.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import { StandingsReader } from '../directory/seller-standings.ts'
import { OwnSellers } from './own-sellers.ts'
import { marketplacePolicy } from './policy.ts'
import { marketplaceHandlers } from './routes.ts'
import { marketplaceMeters } from './sellers.ts'
import { type SitePoster, SiteWebhookJob } from './site-webhooks.ts'

export const marketplace = {
  routes: [marketplaceHandlers],
  policy({ config, directCluster, tokens }: Engine): Policy {
    const standings = new StandingsReader(tokens.standings, directCluster)
    const ownSellers = new OwnSellers(directCluster, config)
    return {
      ...marketplacePolicy,
      meters: marketplaceMeters,
      prepareCaller: ({ cluster }) => standings.catchUp(cluster),
      noteOwnCaller: (call) => ownSellers.note(identityOf(call)),
    }
  },
  jobs: (context: Engine & { readonly sitePoster?: SitePoster | undefined }): Job[] => [
    new SiteWebhookJob({ ...context, cluster: context.directCluster, fault: context.faults.report }),
  ],
} as const
