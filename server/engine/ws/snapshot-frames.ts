/**
 * Sends `subscribed` frames. An auction's view is encoded once for all its readers, and each adds only its own standing.
 *
 * An encoding is reused only for a view that equals the one it came from, so a change without an event cannot be missed.
 */
import { LRUCache } from 'lru-cache'
import type { RecentActivity } from '../../../protocol/auctions/bid-entry.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { FrameId } from '../../../protocol/socket/client-frames.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import { writeJson } from '../../../protocol/socket/json.ts'
import { jsonSubprotocol } from '../../../protocol/socket/subprotocols.ts'
import type { AuctionView, Standing } from '../../../state-cluster/engine.ts'
import { wireOwnPart, wireView } from '../frames/frames.ts'
import { isSameView } from '../frames/same-view.ts'
import type { SocketSession } from './socket-session.ts'

/** The characters of all encoded views, which is enough for a few thousand lots. */
const keptLength = 6 * 1024 * 1024

interface Encoding {
  readonly view: AuctionView
  /** The public view as JSON, without its closing brace. */
  readonly text: string
}

/** Writes the last fields of an object that has begun, and its closing brace. */
const continueJson = (fields: object): string => `,${writeJson(fields).slice(1)}`

export interface LotReading {
  readonly view: AuctionView
  readonly you: Standing | undefined
  readonly recent: RecentActivity | undefined
  readonly isConfirmed: boolean
}

export class SnapshotFrames {
  readonly #encodings = new LRUCache<AuctionId, Encoding>({ maxSize: keptLength })

  send(session: SocketSession, replyTo: FrameId, { isConfirmed, recent, view, you }: LotReading): void {
    const { epoch, seq } = view
    const end = {
      epoch,
      seq,
      ...(!isConfirmed && { possiblyStale: true as const }),
      ...(recent && { recent }),
    }
    if (session.subprotocol !== jsonSubprotocol) {
      session.send(encodeServerFrame({ type: 'subscribed', replyTo, auction: wireView(view, you), ...end }))
      return
    }

    const auction = this.#encode(view) + (you === undefined ? '}' : continueJson(wireOwnPart(view, you)))
    session.sendJson(
      `{"type":"subscribed","replyTo":${writeJson(replyTo)},"auction":${auction}${continueJson(end)}`,
    )
  }

  #encode(view: AuctionView): string {
    const known = this.#encodings.get(view.id)
    if (known !== undefined && isSameView(known.view, view)) return known.text

    const text = writeJson(wireView(view)).slice(0, -1)
    this.#encodings.set(view.id, { view, text }, { size: text.length })
    return text
  }
}
