/** Bidders who are connected to a simulated server without a socket, and the production room watch that follows them. */
import type { GroupId } from '../../protocol/ids.ts'
import { RoomWatch } from '../../server/engine/jobs/room-watch.ts'
import { identify, type SimPerson } from './gateway.ts'
import type { ModelLot } from './model-lot.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'
import { silent } from './silent.ts'

/** Spreads the guests evenly over the servers, which must be running. `first` is the lot that closes first. */
export function connectStandIns(
  context: RunParts,
  servers: readonly SimServer[],
  guests: readonly SimPerson[],
  first: ModelLot,
): void {
  for (const [place, server] of servers.entries()) {
    server.standIns = guests.filter((_, at) => at % servers.length === place)
    for (const guest of server.standIns) server.service?.visitors.noteArrival(identify(guest))
    if (server.roomWatches.size === 0)
      for (const { groupId } of context.groups) watchRooms(context, server, groupId, first)
  }
}

function watchRooms(context: RunParts, server: SimServer, groupId: GroupId, first: ModelLot): void {
  const { cluster, process } = server
  if (cluster === undefined || process === undefined) throw new Error('the server has not started')
  const { clock } = process.timing
  const findSockets = (id: string) =>
    server.standIns
      .filter(({ subject }) => subject === id)
      .map((guest) => ({
        identity: identify(guest),
        isOpen: true,
        isPinged: false,
        ping: () => server.service?.visitors.noteFrame(identify(guest), clock.monotonicMs()),
      }))

  const watch = new RoomWatch({
    cluster,
    clock,
    logger: silent,
    serverId: server.id,
    groupId,
    findSockets,
    countSockets: () => server.standIns.length,
    readNextDueMs: () => first.closesAt,
    isSendingAway: () => false,
    fault: (error) => context.fail(error),
  })
  server.roomWatches.set(groupId, watch)
  process.enter(() => watch.start())
}
