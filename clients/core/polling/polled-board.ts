import type { BoardChanges } from '../../../protocol/auctions/board.ts'
import { staleHeader } from '../../../protocol/http/consistency.ts'
import type { HttpRequester } from '../http/http-requester.ts'

/** Servers and proxies limit a request's head. A screen of lots fits one request. */
const queryLengthMax = 2_000

/** Reads a whole board over HTTP. Resolves with undefined if no leader has confirmed it. */
export async function readBoard(
  http: HttpRequester,
  lots: readonly string[],
): Promise<BoardChanges | undefined> {
  const query = lots.join()
  if (query.length <= queryLengthMax) {
    const { response, text } = await http.exchange('GET', `/board?lots=${query}`)
    return response.headers.get(staleHeader) ? undefined : JSON.parse(text)
  }

  const parts = [
    await readBoard(http, lots.slice(0, lots.length / 2)),
    await readBoard(http, lots.slice(lots.length / 2)),
  ]
  if (parts.includes(undefined)) return undefined
  return {
    ...parts[1],
    cards: parts.flatMap((part) => part?.cards ?? []),
    standings: parts.flatMap((part) => part?.standings ?? []),
    missing: parts.flatMap((part) => part?.missing ?? []),
  }
}
