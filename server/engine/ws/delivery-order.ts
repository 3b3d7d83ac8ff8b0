/**
 * The order in which sockets get the events of one entry.
 *
 * A link, a merge or a new paddle number can change the leader's name and leave the lead where it is. A client that saw the new
 * name first would take it for a rival's, so the bidders are told where they stand before that event.
 * Source: docs/reference/websocket.md, on private frames.
 */
import { isPrivate, type StreamEvent } from '../../../state-cluster/engine.ts'

const regroupsNames = (event: StreamEvent): event is Extract<StreamEvent, { type: 'bid_retracted' }> =>
  event.type === 'bid_retracted' && event.seqs?.length === 0

export function orderForDelivery(events: readonly StreamEvent[]): Iterable<StreamEvent> {
  if (!events.some(regroupsNames)) return events

  // A set keeps each event at the first place that it is given.
  return new Set(
    events.flatMap((event): StreamEvent[] => {
      if (!regroupsNames(event)) return [event]
      const { auctionId, seq } = event
      const standings = events.filter(
        (one) => isPrivate(one) && one.auctionId === auctionId && one.seq === seq,
      )
      return [...standings, event]
    }),
  )
}
