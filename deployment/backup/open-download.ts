/**
 * Requests a large download with `node:http`, which reads the socket only as fast as its caller reads the body.
 *
 * Node 20's `fetch` copies its whole unread backlog for each chunk, so a download with a slow reader never finishes.
 */
import { request as httpRequest, type IncomingMessage, type RequestOptions } from 'node:http'
import { request as httpsRequest } from 'node:https'

/** A server may be silent for this long, before its response or within it. */
const silenceMsMax = 300_000

/** Resolves once the headers have arrived. Its errors have no `syscall`, which callers take for a failure of the local disk. */
export function openDownload(
  url: URL,
  options: Pick<RequestOptions, 'method' | 'headers' | 'signal'>,
): Promise<IncomingMessage> {
  const send = url.protocol === 'https:' ? httpsRequest : httpRequest
  return new Promise((resolve, reject) => {
    // Without an agent, the connection serves only this download.
    const request = send(url, { ...options, agent: false, timeout: silenceMsMax }, resolve)
    request.on('timeout', () => request.destroy(new Error('no response in time')))
    request.on('error', (cause: NodeJS.ErrnoException) =>
      reject(options.signal?.reason ?? new Error(cause.message || cause.code, { cause })),
    )
    request.end()
  })
}
