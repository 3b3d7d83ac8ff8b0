/** Finds the servers that can take work. */

import type { ModelServer } from '../model-lot.ts'
import type { Model } from './model.ts'

export function listLive(model: Model): ModelServer[] {
  return [...model.servers.values()]
    .filter((server) => server.standing === 'live')
    .sort((a, b) => (a.id < b.id ? -1 : 1))
}

export function findLeastLoaded(model: Model): ModelServer | undefined {
  return listLive(model).reduce<ModelServer | undefined>(
    (least, server) => (least === undefined || server.lots.size < least.lots.size ? server : least),
    undefined,
  )
}
