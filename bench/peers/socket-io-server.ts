/** The Socket.IO counterpart of uws-server.ts. Its argument is the path of the socket.io package. */
import { takeBid } from './lots.ts'
import { serveSocketIo } from './socket-io.ts'

await serveSocketIo(process.argv[2] as string, (frame, publish) => publish(takeBid(frame)))
