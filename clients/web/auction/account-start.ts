/** The first page of the reader's account stream. The notices and a catalogue's cards both read it when a page opens. */
import type { Session } from '../../core/index.ts'
import type { App } from '../base/app.ts'

type Page = Awaited<ReturnType<App['http']['stream']>>

/** Events in the first page. Most guests have fewer, so one request is enough for them. */
const limit = 100

const pages = new WeakMap<Session, Promise<Page>>()

/** Callers share one response for as long as the open socket has reported no newer event. */
export function readAccountStart({ http, session }: App): Promise<Page> {
  const known = pages.get(session)
  if (known !== undefined) return known
  const page = http.stream('account', { after: '0', limit })
  if (!session.isLive) return page
  const forget = (): void => {
    for (const stop of stops) stop()
    if (pages.get(session) === page) pages.delete(session)
  }
  const stops = [session.on('private', forget), session.on('state', forget)]
  pages.set(session, page)
  page.catch(forget)
  return page
}
