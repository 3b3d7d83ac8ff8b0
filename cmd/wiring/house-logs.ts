/**
 * Searches the logs of all processes of a deployment.
 *
 * It reads the local log folder and asks the health port of each peer. A search by request takes two rounds: the first finds
 * the request's traces, the second their lines.
 *
 * A peer that fails is named in the response, and costs at most one timeout.
 * Source: docs/internals/spec.md LOG7.
 */

import type { LogPlaces } from '../../deployment/process/logs.ts'
import { boundedText } from '../../lib/runtime/bounded-text.ts'
import {
  type FoundLogs,
  foundLogs,
  jsonOf,
  type LogFilter,
  searchFolder,
  tracesMax,
} from '../../lib/runtime/log-search.ts'
import type { OutsideCalls } from '../../lib/runtime/outside-calls.ts'
import type { SearchLogs } from '../../server/index.ts'

const peerTimeoutMs = 5_000
const peerBytesMax = 16 * 1024 * 1024

/** `token` returns the health token, which all processes share. */
export function houseLogs(
  { folder, peers }: LogPlaces,
  token: () => string | undefined,
  outside?: OutsideCalls,
): SearchLogs {
  return async ({ request, ...filter }) => {
    const failed = new Map<string, string>()
    const searchOne = (place: string, wanted: LogFilter): Promise<FoundLogs> =>
      (place === folder ? searchFolder(folder, wanted) : askPeer(place, wanted, token())).catch(
        (error: Error) => {
          failed.set(place, (error.cause instanceof Error && error.cause.message) || error.message)
          return []
        },
      )
    const search = async (wanted: LogFilter): Promise<FoundLogs> => {
      const places = [folder, ...peers].filter((place) => !failed.has(place))
      const found = await Promise.all(places.map((place) => searchOne(place, wanted)))
      // A process is found twice if it is a peer and shares the folder.
      return [...new Map(found.flat().map((one) => [one.process, one])).values()]
    }
    const ids =
      request === undefined
        ? undefined
        : [request, ...tracesIn(await search({ ids: [request], limit: tracesMax }))]
    const found = await search({ ...filter, ids })
    for (const peer of peers)
      outside?.note('log peers', failed.has(peer) ? `${peer}: ${failed.get(peer)}` : undefined, peer)
    const lines = found
      .flatMap(({ lines, process }) => lines.map((line) => ({ ...line, process })))
      .sort((a, b) => Date.parse(a.time) - Date.parse(b.time))
    return {
      lines: lines.slice(-filter.limit),
      isTruncated: lines.length > filter.limit || found.some(({ isTruncated }) => isTruncated),
      unreachable: [...failed].map(([process, reason]) => ({ process, reason })),
    }
  }
}

function tracesIn(found: FoundLogs): readonly string[] {
  const traces = found.flatMap(({ lines }) => lines.map((line) => line['trace']))
  return [...new Set(traces.filter((trace) => typeof trace === 'string'))].slice(0, tracesMax)
}

async function askPeer(peer: string, filter: LogFilter, token = ''): Promise<FoundLogs> {
  const response = await fetch(new URL(`/logs?filter=${encodeURIComponent(JSON.stringify(filter))}`, peer), {
    headers: { authorization: `Bearer ${token}` },
    redirect: 'error',
    signal: AbortSignal.timeout(peerTimeoutMs),
  })
  const found = foundLogs.safeParse(jsonOf(await boundedText(response.body, peerBytesMax)))
  if (response.ok && found.success) return found.data
  throw new Error(
    `status ${response.status} without logs: check its version, health token and MARTILLO_HEALTH_NAMES`,
  )
}
