/** The watch list. An auction is dropped automatically only when the server reports that it no longer exists. */

import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { HouseHttp } from '../../core/index.ts'
import { changeWatchList, readWatchList } from '../auction/account-watch-list.ts'
import { LotGrid } from '../auction/lot-card.tsx'
import { type App, sentenceFor } from '../base/app.ts'
import { findAuction } from '../base/auction-lookup.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'

async function readWatched(http: HouseHttp, app: App) {
  const ids = (await readWatchList(http, app)).filter(isShownHere)
  const found = await Promise.all(ids.map((id) => findAuction(http, id)))
  return { lots: found.filter((lot) => lot !== null), removed: ids.filter((_, at) => found[at] === null) }
}

export function WatchingPage(): JSX.Element {
  const app = useApp()
  const title = t`Watch list`
  useTitle(title)
  const load = useLive((http) => readWatched(http, app))
  const removed = load.data?.removed ?? []
  useLayoutEffect(() => {
    for (const id of removed) changeWatchList(app, id, false).catch(sentenceFor)
  }, [removed.join()])
  return (
    <section class="page browse">
      <h1>{title}</h1>
      <Loaded from={load}>
        {({ lots }) =>
          lots.length > 0 ? (
            <LotGrid label={title} lots={lots} />
          ) : (
            <p class="empty" role="status">{t`Press “Watch” on a lot to keep it here.`}</p>
          )
        }
      </Loaded>
    </section>
  )
}
