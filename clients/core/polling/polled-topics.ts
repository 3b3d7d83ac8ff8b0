/** Reads the value of a topic over HTTP, from the route that the server itself reads for its sockets. */
import type { TopicKind } from '../../../protocol/socket/topics.ts'
import { ProblemError } from '../errors.ts'
import type { HttpRequester } from '../http/http-requester.ts'

type Body = Readonly<Record<string, unknown>>
type Source = readonly [path: string, pick?: (body: Body) => unknown]

/** `*` stands for the topic's id. */
const routes: Partial<Record<TopicKind, Source>> = {
  catalogue: ['/sales/*/index', ({ summary }) => summary],
  evening: ['/sales/*/evening'],
  giving: ['/sales/*/giving'],
  progress: ['/sales/*/progress'],
  raised: ['/sales/*/progress', ({ raised }) => ({ raised })],
  sale: ['/sales/*', ({ unpublishedLots, version }) => ({ version, isPublished: !unpublishedLots })],
  watchers: ['/auctions/*/watchers'],
  paddle: ['/sales/*/paddle'],
  invoice: ['/invoices/*'],
  customer: ['/people/*/account'],
}

/** These topics only say that something has changed. No route knows that, so they say it at regular times. */
const counters = ['account', 'holdings', 'bids', 'paddles', 'office', 'purchases', 'listings']
const countEveryMs = 15_000

/** Resolves with null if the reader has no such thing, and with `undefined` if the read failed. */
export async function readTopic(http: HttpRequester, topic: string, ageMs: number): Promise<unknown> {
  const [kind = '', id = ''] = topic.split('/')
  if (counters.includes(kind)) return Math.floor(ageMs / countEveryMs)
  const [path, pick] = routes[kind as TopicKind] ?? []
  if (path === undefined) return null

  try {
    const body = await http.get<Body>(path.replace('*', encodeURIComponent(id)))
    return pick ? pick(body) : body
  } catch (error) {
    return error instanceof ProblemError && error.problem.status < 429 ? null : undefined
  }
}
