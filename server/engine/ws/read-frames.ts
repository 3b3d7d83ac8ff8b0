/**
 * Responds to `read` frames with the routes of the HTTP API, so that both have the same permissions and limits.
 *
 * A version is a hash of the response. It needs no record of changes, and holds on any server and after a restore.
 * Source: docs/reference/websocket.md, "Batches and reads"; docs/internals/spec.md ROOM10.
 */
import { hash } from 'node:crypto'
import { staleHeader } from '../../../protocol/http/consistency.ts'
import { readBodyLengthMax } from '../../../protocol/limits.ts'
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import { problemAnswer } from '../http/answers.ts'
import type { Http, Match } from '../http/http.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { type FrameError, refuse } from './refuse.ts'
import type { SocketSession } from './socket-session.ts'

/** 96 bits. */
const versionLength = 16

export interface ReadResponse {
  readonly status: number
  readonly body: string
  readonly version: string
  readonly possiblyStale: boolean
}

export function describeResponse({ body, headers, status }: HttpAnswer): ReadResponse {
  const version = hash('sha256', body, 'base64url').slice(0, versionLength)
  return { status, body: body as string, version, possiblyStale: staleHeader in headers }
}

export const notReadable: FrameError = {
  code: 'field_invalid',
  message: 'path must be that of a GET request for JSON, such as /bids: files, exports and probes need HTTP',
}

/** Whether a socket may read the route. An export writes an audit event, and a probe describes its own request. */
export function isReadable({ route }: Match): boolean {
  const { answer, audit, isProbe } = route.operation
  return answer !== undefined && audit === 'none' && !isProbe && route.id !== 'showConnection'
}

export async function answerRead(
  http: Pick<Http, 'findGet' | 'answerSocket'>,
  session: SocketSession,
  frame: ClientFrameOf<'read'>,
): Promise<void> {
  const match = http.findGet(frame.path)
  if (match !== undefined && !isReadable(match)) return refuse(session, frame.id, notReadable)

  const answer = match ? await http.answerSocket(frame.path, match, session) : problemAnswer('not_found')
  const { body, possiblyStale, status, version } = describeResponse(answer)
  if (body.length > readBodyLengthMax) {
    const message = 'the response is too long for one frame: request it over HTTP, or as a live read'
    return refuse(session, frame.id, { code: 'limit_exceeded', message })
  }

  session.send(
    encodeServerFrame({
      type: 'read_result',
      replyTo: frame.id,
      status,
      version,
      ...(version !== frame.version && { body }),
      ...(possiblyStale && { possiblyStale }),
    }),
  )
}
