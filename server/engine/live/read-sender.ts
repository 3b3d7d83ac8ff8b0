/**
 * Sends the responses of one socket's live reads, no faster than the client takes them.
 *
 * A long body goes in parts, so that a bid's response can pass it. A newer response replaces one that is still waiting.
 * Source: docs/internals/spec.md FRESH5.
 */
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { WorkQueue } from '../../../lib/runtime/scheduler.ts'
import { readBodyLengthMax } from '../../../protocol/limits.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import type { Tokens } from '../auth/auth.ts'
import { problemAnswer } from '../http/answers.ts'
import { clientOf } from '../limits/budget.ts'
import { describeResponse, type ReadResponse } from '../ws/read-frames.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import type { Patches } from './patches.ts'
import type { Reader } from './reader.ts'

const fullSocketMs = 50

const overloaded = describeResponse(
  problemAnswer('overloaded', { detail: 'too many responses to live reads are waiting to be sent' }),
)

export interface SenderContext {
  readonly clock: Clock
  readonly tokens: Pick<Tokens, 'isOver'>
  readonly queue: WorkQueue
}

/** What a response's last frame says about its body. Both are absent if the client has the body already. */
interface Content {
  readonly body?: string
  readonly isPatch?: true
}

/** A part never ends within a surrogate pair, because UTF-8 cannot encode half of one. */
function findPartEnd(body: string, from: number): number {
  const to = from + readBodyLengthMax
  return (body.codePointAt(to - 1) as number) > 0xffff ? to - 1 : to
}

export class ReadSender {
  readonly #session: SocketSession
  readonly #context: SenderContext
  readonly #patches: Patches
  /** Resolves when all responses that were offered so far have been sent. Absent if they have. */
  sent: Promise<void> | undefined

  constructor(session: SocketSession, context: SenderContext, patches: Patches) {
    this.#session = session
    this.#context = context
    this.#patches = patches
  }

  /** Returns false if the reader gets `overloaded` instead. */
  send(reader: Reader, result: ReadResponse): boolean {
    if (this.sent === undefined && this.#hasRoom() && result.body.length <= readBodyLengthMax) {
      this.#sendLast(reader, result, this.#begin(reader, result))
      return true
    }

    if (reader.waiting === undefined) this.#sendInTurn(reader)
    else this.#release(reader.waiting)

    const { memory } = this.#session
    const isHeld = memory.hasRoom(result.body.length)
    if (isHeld) memory.charge(result.body.length)
    reader.waiting = isHeld ? result : overloaded
    return isHeld
  }

  #sendInTurn(reader: Reader): void {
    const sent = Promise.resolve(this.sent).then(async () => {
      await this.#untilRoom()
      const response = reader.waiting as ReadResponse
      reader.waiting = undefined

      if (reader.lacks(response)) await this.#sendParts(reader, response)
      this.#release(response)
      if (this.sent === sent) this.sent = undefined
    })
    this.sent = sent
  }

  async #sendParts(reader: Reader, response: ReadResponse): Promise<void> {
    const content = this.#begin(reader, response)
    const { body } = content
    let from = 0
    while (body !== undefined && body.length - from > readBodyLengthMax) {
      if (!this.#maySend(reader)) return
      const to = findPartEnd(body, from)
      this.#session.send(
        encodeServerFrame({ type: 'read_part', readId: reader.id, text: body.slice(from, to) }),
      )
      from = to
      await this.#untilRoom()
    }
    this.#sendLast(reader, response, body === undefined ? content : { ...content, body: body.slice(from) })
  }

  /** Notes what the reader is about to have. Returns the body or a patch, unless the reader's request named its version. */
  #begin(reader: Reader, response: ReadResponse): Content {
    const { body, possiblyStale, version } = response
    const hasBody = !reader.isAnswered && reader.version === version
    const patch = reader.getsPatches
      ? this.#patches.advance(reader.read.definition.key, reader.version, response)
      : undefined
    reader.version = version
    reader.possiblyStale = possiblyStale

    if (hasBody) return {}
    return patch === undefined ? { body } : { body: patch, isPatch: true }
  }

  #sendLast(
    reader: Reader,
    { possiblyStale, status, version }: ReadResponse,
    { body, isPatch }: Content,
  ): void {
    if (!this.#maySend(reader)) return
    const facts = { status, version, ...(possiblyStale && { possiblyStale }), ...(isPatch && { isPatch }) }
    // A change may go to a whole crowd, but somebody waits for a first response.
    if (reader.isAnswered)
      this.#session.sendInTurn(
        encodeServerFrame({ type: 'read_changed', readId: reader.id, ...facts, body: body as string }),
      )
    else
      this.#session.send(
        encodeServerFrame({
          type: 'read_result',
          replyTo: reader.id,
          ...facts,
          ...(body !== undefined && { body }),
        }),
      )
    reader.isAnswered = true
  }

  /** A read that ended before its first response still gets that one, like any other frame. */
  #maySend(reader: Reader): boolean {
    const session = this.#session
    if (session.isOpen && session.identity !== undefined && this.#context.tokens.isOver(session.identity))
      session.close(4401)
    return session.isOpen && (!reader.isAnswered || reader.read.readers.has(reader))
  }

  #release(response: ReadResponse): void {
    if (response !== overloaded) this.#session.memory.release(response.body.length)
  }

  #hasRoom(): boolean {
    return this.#session.queuedBytes < readBodyLengthMax
  }

  async #untilRoom(): Promise<void> {
    const { clock, queue } = this.#context
    const client = clientOf(this.#session.holder)
    await queue.waitForTurn(client)
    while (!this.#hasRoom()) {
      await sleep(clock, fullSocketMs)
      if (this.#hasRoom()) await queue.waitForTurn(client)
    }
  }
}
