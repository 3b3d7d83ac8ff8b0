/**
 * The internal HTTP port of a service that runs in its own process.
 *
 *   POST /SERVICE/events   a batch from the direct bus
 *   POST /SERVICE/QUERY    a question from a server (queries.ts)
 *   POST /books/CALL       a call from another service to orders (books/books.ts)
 *
 * Invariant: nothing is read or changed without the shared token. Source: docs/internals/spec.md AFTER19.
 */
import type { Running } from './after-sale.ts'
import { bookCalls } from './books/books.ts'
import type { Bus } from './bus/bus.ts'
import { HttpBus } from './bus/http.ts'
import { messageBytesMax } from './bus/message.ts'
import { jsonOf, type Listener, type ListenOptions, listen, RequestError } from './kit/http-server.ts'
import { queries } from './queries.ts'

export interface Started {
  readonly running: Running
  readonly bus: Bus
}

/** Every request gets status 503 until `readStarted` has a result. */
export function openServicePort(
  readStarted: () => Started | undefined,
  token: string,
  options: ListenOptions,
): Promise<Listener> {
  return listen(options, {
    token,
    bodyBytesMax: messageBytesMax,
    requestsPerSecond: 10_000,
    async handle({ body, path }) {
      const started = readStarted()
      if (started === undefined) throw new RequestError(503, 'this service starts when orders responds')

      const { bus, running } = started
      const [, service = '', name = ''] = path.split('/')
      if (service === 'books') {
        const call = bookCalls.find((one) => one === name)
        if (call === undefined || running.orders === undefined || running.books === undefined)
          throw new RequestError(
            404,
            'no such call: check the address of orders in MARTILLO_AFTER_SALE_SERVICES',
          )
        return { answer: await running.books[call](jsonOf(body) as never) }
      }
      if (name === 'events') {
        if (!(bus instanceof HttpBus))
          throw new RequestError(
            409,
            'this service uses a broker: set MARTILLO_AMQP_URL or MARTILLO_PULSAR_URL on all after-sale services',
          )
        await bus.accept(service, body)
        return {}
      }
      if (!Object.hasOwn(queries, name))
        throw new RequestError(404, 'no such query: run the same version everywhere')
      const asked = { running, service, nowMs: options.clock.nowMs() }
      return { answer: await queries[name as keyof typeof queries](asked, jsonOf(body) as never) }
    },
  })
}
