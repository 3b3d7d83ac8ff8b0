/**
 * Builds the AsyncAPI document of the WebSocket protocol from the frame registries that the server and
 * clients use.
 *
 * It is written from the server's point of view: "receive" means that a client sends. Source: AsyncAPI 3.0.0;
 * docs/internals/spec.md HTTP31.
 */
import { auctionView } from '../../protocol/auctions/auction-view.ts'
import { rejections } from '../../protocol/rejection-codes.ts'
import { type ClientFrameType, clientFrames, frameAnswers } from '../../protocol/socket/client-frames.ts'
import { closeCodes, closeTitles } from '../../protocol/socket/close-codes.ts'
import { frameErrors } from '../../protocol/socket/frame-errors.ts'
import { serverFrames, streamEvent } from '../../protocol/socket/server-frames.ts'
import { jsonSubprotocol, msgpackSubprotocol } from '../../protocol/socket/subprotocols.ts'
import { examplesOfFrame } from './examples.ts'
import { componentsOf, type Json, nameOf, type Openness } from './schemas.ts'

const list = (lines: readonly string[]): string => lines.map((line) => `* ${line}`).join('\n')

const sessionText = `Offer the subprotocol \`${jsonSubprotocol}\` (text) or \`${msgpackSubprotocol}\` (binary, the same shapes).
The token goes in \`Authorization\`, or as a second offered subprotocol \`bearer.<token>\`; without one the session only watches.

The server closes with these codes:

${list(
  Object.entries(closeCodes).map(
    ([code, { reason, retry }]) => `\`${code}\` ${reason}: ${closeTitles[code]}. Reconnect: ${retry}`,
  ),
)}`

/** Descriptions of the codes, for the frames that carry one. */
const codeText: Readonly<Record<string, string>> = {
  error: list(
    Object.entries(frameErrors).map(
      ([code, { retry, title }]) =>
        `\`${code}\`: ${title}${retry ? '. Send the same again after a pause' : ''}`,
    ),
  ),
  bid_rejected: list(Object.entries(rejections).map(([code, { title }]) => `\`${code}\`: ${title}`)),
}

const inSession = (type: string): Json => ({ $ref: `#/channels/session/messages/${type}` })
const session: Json = { $ref: '#/channels/session' }

export function asyncApi(openness: Openness = 'open'): Json {
  const clientTypes = Object.keys(clientFrames) as ClientFrameType[]
  const serverTypes = Object.keys(serverFrames)
  const answers = new Set<string>(Object.values(frameAnswers).flat())
  const requests = named(clientFrames)
  const schemas = {
    ...componentsOf(requests, 'input', 'open'),
    ...componentsOf(
      { ...named(serverFrames), AuctionView: auctionView, StreamEvent: streamEvent },
      'output',
      openness,
    ),
  }
  const types = [...clientTypes, ...serverTypes]
  return {
    asyncapi: '3.0.0',
    info: {
      title: 'Martillo',
      version: '',
      description:
        'WebSocket interface of a Martillo auction house. Amounts are integers in the minor unit of the currency, times are epoch milliseconds. Any release may add to it, so ignore fields, frames and codes that you do not know.',
      license: { name: 'Apache-2.0' },
    },
    defaultContentType: 'application/json',
    servers: {
      house: {
        host: '{host}',
        protocol: 'wss',
        variables: { host: { default: 'localhost:8080', description: 'Where the house listens' } },
        security: [{ $ref: '#/components/securitySchemes/bearer' }],
      },
    },
    channels: {
      session: {
        address: '/ws',
        description: sessionText,
        messages: Object.fromEntries(types.map((type) => [type, { $ref: `#/components/messages/${type}` }])),
        bindings: { ws: { method: 'GET' } },
      },
    },
    operations: {
      ...Object.fromEntries(clientTypes.map((type) => [type, requestOf(type)])),
      events: {
        action: 'send',
        summary: 'What the house says by itself',
        channel: session,
        messages: serverTypes.filter((type) => !answers.has(type)).map(inSession),
      },
    },
    components: {
      securitySchemes: { bearer: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' } },
      schemas,
      messages: Object.fromEntries(types.map((type) => [type, messageOf(type, schemas)])),
    },
  }
}

function named<Schema>(frames: Readonly<Record<string, Schema>>): Record<string, Schema> {
  return Object.fromEntries(Object.entries(frames).map(([type, schema]) => [nameOf(type), schema]))
}

function requestOf(type: ClientFrameType): Json {
  const replies = [...frameAnswers[type], 'error']
  return {
    action: 'receive',
    channel: session,
    messages: [inSession(type)],
    reply: { channel: session, messages: replies.map(inSession) },
  }
}

function messageOf(type: string, schemas: Readonly<Record<string, Json>>): Json {
  const summary = schemas[nameOf(type)]?.['description']
  const description = codeText[type]
  const isRequest = Object.hasOwn(clientFrames, type)
  const isAnswer = 'replyTo' in ((schemas[nameOf(type)]?.['properties'] ?? {}) as object)
  return {
    name: type,
    title: type,
    ...(summary !== undefined && { summary }),
    ...(description !== undefined && { description }),
    ...((isRequest || isAnswer) && {
      correlationId: { location: `$message.payload#/${isRequest ? 'id' : 'replyTo'}` },
    }),
    payload: { $ref: `#/components/schemas/${nameOf(type)}` },
    examples: examplesOfFrame(type).map((payload) => ({ payload })),
  }
}
