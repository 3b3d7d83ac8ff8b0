/** Lets `martillo start` call its own HTTPS port, which it may not be able to reach by its public name. */
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { text } from 'node:stream/consumers'

/** The certificate is not checked, so `url` must be an address on which this process listens. */
export async function fetchFromSelf(url: string, init: RequestInit): Promise<Response> {
  const headers = Object.fromEntries(new Headers(init.headers))
  const sent = request(url, { method: init.method, headers, agent: false, rejectUnauthorized: false })
  const [response] = (await once(sent.end(init.body), 'response')) as [IncomingMessage]
  return new Response(await text(response), {
    status: response.statusCode as number,
    headers: response.headers as Record<string, string>,
  })
}
