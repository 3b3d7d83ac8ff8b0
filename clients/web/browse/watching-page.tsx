/** The watch list. An auction is dropped automatically only when the server reports that it no longer exists. */
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { ProblemError } from '../../core/index.ts'
import { changeWatchList, readWatchList } from '../auction/account-watch-list.ts'
import { byRelevance } from '../auction/auction-card.ts'
import { LotGrid } from '../auction/lot-card.tsx'
import type { App } from '../base/app.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Loaded, useLoad } from '../base/ui/load.tsx'
import { useTitle } from '../base/ui/use-title.ts'

async function readWatched(app: App): Promise<readonly AuctionView[]> {
  const asked = (await readWatchList(app)).filter(isShownHere).map((id) =>
    app.http.auction(id).catch(async (error: unknown) => {
      if (!(error instanceof ProblemError && [404, 410].includes(error.problem.status))) throw error
      await changeWatchList(app, id, false)
      return []
    }),
  )
  return (await Promise.all(asked)).flat().sort(byRelevance)
}

export function WatchingPage(): JSX.Element {
  const app = useApp()
  const title = t`Watch list`
  useTitle(title)
  const load = useLoad(() => readWatched(app))
  return (
    <section class="page browse">
      <h1>{title}</h1>
      <Loaded from={load}>
        {(lots) =>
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
