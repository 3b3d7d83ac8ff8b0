/**
 * `martillo listen`: a local webhook receiver that verifies and prints notifications.
 *
 * Unsigned requests are rejected, and duplicates are printed only once. With `--forward`, each notification
 * is passed on to the developer's own program and its status is returned, so the server retries whatever that
 * program fails to accept.
 * Source: docs/reference/protocol.md, "Notifications".
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Command } from 'commander'
import type { Webhook } from 'standardwebhooks'
import { openWebhook } from '../../lib/runtime/webhook-secret.ts'
import { asBidOn } from '../../protocol/auctions/lot-prices.ts'
import { type NotificationEvent, notificationKinds } from '../../protocol/auctions/notifications.ts'
import { formatAmount, formatBid } from './amounts.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { plain } from './text.ts'

interface ListenOptions {
  readonly secret: string
  readonly port: string
  readonly host: string
  readonly forward?: string
  readonly json?: true
}

/** Notifications are far smaller. */
const bodyBytesMax = 1_048_576
const forwardMs = 10_000
/** How many notification ids are remembered, to avoid printing duplicates. */
const seenMax = 10_000

export function registerListenVerb(program: Command, io: Io): void {
  program
    .command('listen')
    .description('run a local webhook receiver that verifies and prints notifications')
    .requiredOption('--secret <secret>', 'webhook secret of the buyer, whsec_…')
    .option('--port <port>', 'port to listen on; 0 picks a free port', '9000')
    .option('--host <address>', 'address to listen on', '127.0.0.1')
    .option('--forward <url>', 'forward each notification to this URL and return its response')
    .option('--json', 'print JSON, one object per line')
    .addHelpText(
      'after',
      [
        '',
        'Example:',
        '  $ martillo buyer add --name Ada --interest clocks --endpoint http://127.0.0.1:9000/',
        '  $ martillo listen --secret whsec_… --forward http://127.0.0.1:3000/hooks',
        'The server posts to local addresses only if MARTILLO_WEBHOOK_PRIVATE_ADDRESSES is set to allow.',
      ].join('\n'),
    )
    .action((options: ListenOptions) => listen(options, io))
}

async function listen(options: ListenOptions, io: Io): Promise<void> {
  const { forward, host, json, port } = options
  if (!/^\d{1,5}$/.test(port) || Number(port) > 65_535) throw usageFailure(`not a port: ${port}`)
  if (forward !== undefined && !URL.canParse(forward)) throw usageFailure(`not an address: ${forward}`)
  const show = (event: NotificationEvent): void =>
    json === true ? printJson(io, event) : printLine(io, `${event.time}  ${describeNotification(event)}`)
  const receive = createReceiver(options, show, io)
  const server = createServer((request, response) => {
    receive(request, response).catch((error: Error) => {
      note(io, `a request was interrupted: ${error.message}`)
      response.destroy()
    })
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      reject(
        new CliFailure(
          exitCodes.usage,
          error.code === 'EADDRINUSE' ? `port ${port} is in use: choose another with --port` : error.message,
        ),
      ),
    )
    server.listen(Number(port), host, resolve)
  })
  const { port: taken } = server.address() as AddressInfo
  const url = `http://${host.includes(':') ? `[${host}]` : host}:${taken}/`
  if (json === true) printJson(io, { event: 'listening', url })
  else note(io, `listening on ${url}`)
  await new Promise<void>((resolve) => {
    if (io.signal.aborted) resolve()
    io.signal.addEventListener('abort', () => resolve(), { once: true })
  })
  server.closeAllConnections()
  server.close()
}

/** Returns a request handler that verifies notifications, and passes each to `onNew` once. */
export function createReceiver(
  { forward, secret }: Pick<ListenOptions, 'forward' | 'secret'>,
  onNew: (event: NotificationEvent) => void,
  io: Io,
) {
  const webhook = webhookOf(secret)
  const seen = new Set<string>()

  function show(event: NotificationEvent): void {
    if (seen.has(event.id)) return
    seen.add(event.id)
    const [oldest] = seen
    if (seen.size > seenMax && oldest !== undefined) seen.delete(oldest)
    onNew(event)
  }

  return async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const body = await bodyOf(request)
    let event: NotificationEvent & { readonly data: { readonly challenge?: string } }
    try {
      event = webhook.verify(body, request.headers as Record<string, string>) as typeof event
    } catch (error) {
      note(io, `refused a request that is not signed with this secret: ${(error as Error).message}`)
      response.writeHead(401).end()
      return
    }
    const { challenge } = event.data
    if (challenge !== undefined) {
      note(io, "confirmed the server's webhook verification request")
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ challenge }))
      return
    }
    const status = forward === undefined ? 204 : await passOn(forward, request, body, io)
    if (status >= 200 && status < 300) show(event)
    response.writeHead(status).end()
  }
}

function webhookOf(secret: string): Webhook {
  if (!/^whsec_[A-Za-z0-9+/]{32,}={0,2}$/.test(secret))
    throw usageFailure(
      'not a webhook secret: use the value starting with whsec_ that `martillo buyer add` printed',
    )
  return openWebhook(secret)
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > bodyBytesMax) throw new Error('the request body is too large')
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}

/** Forwards a notification. Returns the response's status, or 502 if there was no response. */
async function passOn(forward: string, request: IncomingMessage, body: string, io: Io): Promise<number> {
  const names = ['content-type', 'webhook-id', 'webhook-timestamp', 'webhook-signature']
  const headers = Object.fromEntries(names.map((name) => [name, String(request.headers[name] ?? '')]))
  try {
    const signal = AbortSignal.timeout(forwardMs)
    const { status } = await fetch(forward, { method: 'POST', headers, body, signal, redirect: 'manual' })
    if (status >= 300) note(io, `${forward} answered ${status}: the house will try again`)
    return status
  } catch (error) {
    note(io, `${forward} did not respond (${(error as Error).message}): the server will retry`)
    return 502
  }
}

export function describeNotification({ data }: NotificationEvent): string {
  const { auction, auctions = [], kind, price } = data
  const about = auction === undefined ? auctions.map(({ title }) => title).join(', ') : auction.title
  // Only a winner's notification has the total.
  const at =
    price === undefined || auction === undefined
      ? ''
      : ` at ${kind === 'WON_AUCTION' ? formatAmount(price, auction.currency) : formatBid(price, asBidOn(auction))}`
  return `${kind}  ${notificationKinds[kind] ?? ''}: ${plain(about)}${at}`
}
