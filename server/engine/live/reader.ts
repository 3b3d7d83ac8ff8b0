/** One `read` frame of one socket, and the response that its client has. */
import type { ClientFrameOf, FrameId } from '../../../protocol/socket/client-frames.ts'
import type { ReadResponse } from '../ws/read-frames.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import type { LiveRead, RunResult, Subscriber } from './live-read.ts'

type Send = (reader: Reader, result: RunResult) => void

export class Reader implements Subscriber {
  readonly id: FrameId
  readonly path: string
  readonly session: SocketSession
  readonly read: LiveRead
  /** The version that the client has, or is being sent. */
  version: string | undefined
  possiblyStale = false
  /** Only staff follow long lists. A crowd's read would compute a patch for each guest. */
  readonly getsPatches: boolean
  /** The earliest run whose response it may still get. A run from before its frame may lack the client's own write. */
  run: number
  isAnswered = false
  /** A response for which the socket has had no room yet. */
  waiting: ReadResponse | undefined
  readonly #send: Send

  constructor(
    session: SocketSession,
    { acceptsPatches = false, id, path, version }: ClientFrameOf<'read'>,
    read: LiveRead,
    send: Send,
  ) {
    this.id = id
    this.path = path
    this.session = session
    this.read = read
    this.version = version
    this.getsPatches = acceptsPatches && read.definition.plan.audience === 'staff'
    this.run = read.runCount + 1
    this.#send = send
  }

  lacks({ possiblyStale, version }: ReadResponse): boolean {
    const latest = this.waiting ?? this
    return !this.isAnswered || latest.version !== version || latest.possiblyStale !== possiblyStale
  }

  needs(result: RunResult): boolean {
    // From now on an earlier response, which may still be on its way, is out of date.
    this.run = Math.max(this.run, result.run)
    return result.run === this.run && this.lacks(result)
  }

  offer(result: RunResult): void {
    if (this.needs(result)) this.#send(this, result)
  }
}
