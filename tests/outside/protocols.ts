/** Just enough of each protocol for one call to succeed. */
import { createServer as createHttpServer } from 'node:http'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { SMTPServer } from 'smtp-server'
import { WebSocketServer } from 'ws'
import type { Protocol } from './stand-in.ts'

const fromHex = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex')

export function createRelay(dial: () => Socket): Server {
  return createServer({ noDelay: true }, (client) => {
    const target = dial().on('error', () => client.destroy())
    client.on('error', () => undefined).on('close', () => target.destroy())
    client.pipe(target).pipe(client)
  })
}

/** Fails as `protocol` does, and otherwise leads to the real service at `url`. */
export function relayTo(protocol: Protocol, url: URL): Protocol {
  const target = { host: url.hostname, port: Number(url.port), noDelay: true }
  return { ...protocol, createServer: () => createRelay(() => connect(target)) }
}

/** Responds to every request with the same body. `stalledStatus` is the status of a response that never ends. */
export function http(
  writeBody: (url: string) => string | object = () => ({}),
  stalledStatus = 200,
): Protocol {
  return {
    scheme: 'http',
    headers: `HTTP/1.1 ${stalledStatus} Stalled\r\ncontent-type: application/json\r\ncontent-length: 50000\r\n\r\n`,
    createServer: (url) =>
      createHttpServer((request, response) => {
        const body = writeBody(url)
        // ACME requires the nonce, and the others ignore it.
        response.setHeader('content-type', 'application/json').setHeader('replay-nonce', 'nonce')
        request.resume().on('end', () => response.end(typeof body === 'string' ? body : JSON.stringify(body)))
      }),
  }
}

export const smtp: Protocol = {
  scheme: 'smtp',
  greets: true,
  headers: '220-',
  createServer: () =>
    new SMTPServer({
      authOptional: true,
      disableReverseLookup: true,
      disabledCommands: ['STARTTLS'],
      onData: (message, _, done) => message.resume().on('end', () => done()),
    }).on('error', () => undefined).server,
}

export const webSocket: Protocol = {
  scheme: 'ws',
  headers: 'HTTP/1.1 101 Switching Protocols\r\nx-slow: ',
  createServer() {
    const server = createHttpServer()
    new WebSocketServer({ server }).on('connection', (socket) => socket.on('error', () => undefined))
    return server
  },
}

const postgresAccepted = fromHex('52 00000008 00000000')
const postgresReady = fromHex('5a 00000005 49')

export const postgres: Protocol = {
  scheme: 'postgres',
  // A notice of 50,000 bytes.
  headers: fromHex('4e 0000c350'),
  createServer: () =>
    createServer((socket) => {
      socket.on('error', () => undefined).once('data', () => socket.write(postgresAccepted))
      socket.on('data', () => socket.write(postgresReady))
    }),
}

export const postgresThatOnlyLogsIn: Protocol = {
  ...postgres,
  createServer: () =>
    createServer((socket) => {
      socket.on('error', () => undefined)
      socket.once('data', () => socket.write(Buffer.concat([postgresAccepted, postgresReady])))
    }),
}

/** The reply to each method of AMQP 0-9-1, by its class and method ids. A queue is called `q`, and is empty. */
const amqpReplies: Readonly<Record<string, string>> = {
  header: '000a000a 0009 00000000 00000005 504c41494e 00000005 656e5f5553',
  '000a000b': '000a001e 07ff 00020000 0000',
  '000a0028': '000a0029 00',
  '0014000a': '0014000b 00000000',
  '0028000a': '0028000b',
  '0032000a': '0032000b 0171 00000000 00000000',
  '0055000a': '0055000b',
}

export const amqp: Protocol = {
  scheme: 'amqp',
  // A method frame of 4,000 bytes.
  headers: fromHex('01 0000 00000fa0'),
  createServer: () =>
    createServer((socket) => {
      function reply(channel: number, method: string): void {
        if (amqpReplies[method] === undefined) return
        const payload = fromHex(amqpReplies[method])
        const header = Buffer.from([1, 0, channel, 0, 0, 0, payload.length])
        socket.write(Buffer.concat([header, payload, fromHex('ce')]))
      }

      socket.on('error', () => undefined)
      socket.on('data', (frames: Buffer) => {
        if (frames.toString('latin1', 0, 4) === 'AMQP') return reply(0, 'header')
        for (let at = 0; at < frames.length; at += 8 + frames.readUInt32BE(at + 3))
          reply(frames.readUInt16BE(at + 1), frames.toString('hex', at + 7, at + 11))
      })
    }),
}
