/**
 * Read-only handlers for the web pages: link previews, servers.
 *
 * Source: docs/internals/spec.md PAGE1, PAGE2.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import type { ServersBody, WatchersBody } from '../../../protocol/http/page-answers.ts'
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import { compact, readClusterView, readOwnersIfAble, reads } from '../../../state-cluster/index.ts'
import type { ClientLimits } from '../../engine/auth/client-limits.ts'
import type { Catalogues } from '../../engine/catalogue/catalogues.ts'
import { browsingHandlers } from '../../engine/catalogue/routes.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { addMemberVerdicts, type MemberAdmin } from '../../engine/deployment/member-routes.ts'
import { wireView } from '../../engine/frames/frames.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import type { Handlers } from '../../engine/http/route.ts'
import { showsWatchers } from '../../engine/jobs/watcher-counts.ts'
import { showLinkPreview } from '../../engine/pages/link-preview.ts'

import { saleBody } from './sale-bodies.ts'

interface PageContext {
  readonly clientLimits: ClientLimits
  readonly catalogues: Catalogues
  readonly clock: Clock
  readonly config: ServerConfig
  readonly members?: MemberAdmin | undefined
  readonly watchersOf: (auctionId: AuctionId) => Promise<number>
}

export function pageHandlers({ clientLimits, catalogues, clock, config, members, watchersOf }: PageContext) {
  return {
    ...browsingHandlers(catalogues),
    showConnection: ({ address, request }) => jsonAnswer(200, { address, ...clientLimits.proxyOf(request) }),
    listReachedLimits: () => jsonAnswer(200, { limits: clientLimits.reached.list() }),
    shareAuction: async (call) => {
      const auctionId = call.params['id'] as AuctionId
      const view = isId(auctionId) ? await call.cluster.read(reads.auction, { auctionId }) : undefined
      if (view === undefined) return problemAnswer('auction_not_found')
      const { id, item, title } = wireView(view)
      const { description = '', images } = detailsOf(item)
      const text = typeof description === 'string' ? description : (Object.values(description)[0] ?? '')
      return await showLinkPreview(call, config, {
        page: 'auction',
        id,
        title,
        text,
        image: images?.[0]?.url,
      })
    },
    shareSale: (call, _, sale) => {
      const { coverPicture, description = '', id, title } = saleBody(sale)
      const shared = { page: 'sale', id, title, text: description, image: coverPicture?.url } as const
      return showLinkPreview(call, config, shared)
    },
    countWatchers: async ({ cluster, params }) => {
      const auctionId = params['id'] as AuctionId
      const view = isId(auctionId) ? await cluster.read(reads.auction, { auctionId }) : undefined
      if (view === undefined) return problemAnswer('auction_not_found')
      if (!showsWatchers(view)) return jsonAnswer(200, {} satisfies WatchersBody)
      return jsonAnswer(200, { watchers: await watchersOf(auctionId) } satisfies WatchersBody)
    },
    listServers: async ({ cluster }) => {
      const groups = cluster.status().groups.map(async ({ groupId, ready }) => {
        const owners = ready ? await readOwnersIfAble(cluster, groupId) : undefined
        const servers = (owners?.servers ?? []).map(({ auctions, serverId, standing }) => ({
          id: serverId,
          status: standing,
          auctions,
        }))
        const unreachableSales = owners?.unreachableSales?.map(describeWait)
        const unreachableItems = owners?.unreachableItems?.map(describeWait)
        return compact({ group: groupId, ready, servers, unreachableSales, unreachableItems })
      })
      const [listed, processes, machines] = await Promise.all([
        Promise.all(groups),
        readClusterView(cluster, clock.nowMs()),
        members?.list(),
      ])
      const view = processes && machines ? addMemberVerdicts(processes, machines) : processes
      return jsonAnswer(200, { groups: listed, ...(view && { cluster: view }) } satisfies ServersBody)
    },
  } satisfies Partial<Handlers>
}

/** Gives a waiting sale or single item the API's names for its times. */
function describeWait<Waiting extends { readonly sinceMs: number; readonly limitMs?: number }>({
  limitMs,
  sinceMs,
  ...named
}: Waiting): Omit<Waiting, 'limitMs' | 'sinceMs'> & { since: number; waitsUntil?: number } {
  return { ...named, since: sinceMs, ...(limitMs !== undefined && { waitsUntil: limitMs }) }
}
