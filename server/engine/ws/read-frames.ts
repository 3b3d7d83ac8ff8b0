/**
 * Responds to `read` frames with the routes of the HTTP API, so that both have the same permissions and limits.
 *
 * A version is a hash of the response. It needs no record of changes, and holds on any server and after a restore.
 * Source: docs/reference/websocket.md, "Batches and reads"; docs/reference/spec.md ROOM10.
 */
import { hash } from 'node:crypto'
import { staleHeader } from '../../../protocol/http/consistency.ts'
import { readBodyLengthMax } from '../../../protocol/limits.ts'
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import type { Http } from '../http/http.ts'
import { refuse } from './refuse.ts'
import type { SocketSession } from './socket-session.ts'

/** 96 bits. */
const versionLength = 16

export async function answerRead(
  http: Pick<Http, 'answerSocket'>,
  session: SocketSession,
  frame: ClientFrameOf<'read'>,
): Promise<void> {
  const answer = await http.answerSocket(frame.path, session)
  const body = answer.body as string
  if (body.length > readBodyLengthMax) {
    const message = 'the response is too long for a socket: request it over HTTP'
    return refuse(session, frame.id, { code: 'limit_exceeded', message })
  }

  const version = hash('sha256', body, 'base64url').slice(0, versionLength)
  session.send(
    encodeServerFrame({
      type: 'read_result',
      replyTo: frame.id,
      status: answer.status,
      version,
      ...(version !== frame.version && { body }),
      ...(staleHeader in answer.headers && { possiblyStale: true }),
    }),
  )
}
