import type { StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import type { HouseHttp, StreamQuery } from '../../core/http/http.ts'

/** The server sends the last page again after each new event, so pages are kept short. */
const pageSize = 250

/** Reads the events of the reader's account that match `filter`, oldest first. */
export async function readAccountEvents(
  http: HouseHttp,
  filter: StreamQuery,
): Promise<readonly StreamEventBody[]> {
  const events: StreamEventBody[] = []
  for (let after = '0'; ; ) {
    const page = await http.stream('account', { ...filter, after, limit: pageSize })
    events.push(...page.events.map(({ event }) => event))
    if (page.isEnd) return events
    after = page.next
  }
}
