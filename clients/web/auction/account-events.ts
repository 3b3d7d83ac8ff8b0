/** The events of the reader's account that a page has missed. The notices and a catalogue's cards both read them on each new socket. */
import type { Session } from '../../core/index.ts'
import type { App } from '../base/app.ts'

type Page = Awaited<ReturnType<App['http']['stream']>>

/** Events in the first page. Most guests have fewer, so one request is enough for them. */
const limit = 100

const lastReads = new WeakMap<Session, { readonly after: string; readonly page: Promise<Page> }>()

/** Reads the first page after a cursor. Callers share one response for as long as the open socket has reported no newer event. */
export function readAccountEvents({ http, session }: App, after: string): Promise<Page> {
  const last = lastReads.get(session)
  if (last?.after === after) return last.page
  const page = http.stream('account', { after, limit })
  if (!session.isLive) return page

  const forget = (): void => {
    for (const stop of stops) stop()
    if (lastReads.get(session)?.page === page) lastReads.delete(session)
  }
  const stops = [session.on('private', forget), session.on('state', forget)]
  lastReads.set(session, { after, page })
  page.catch(forget)
  return page
}
