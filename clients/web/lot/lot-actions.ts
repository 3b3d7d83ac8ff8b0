/**
 * The buttons that watch and share an auction.
 *
 * Invariant: the shared address is the one with a link preview. Source: docs/reference/spec.md PAGE1.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { button, h, icon } from '../base/dom.ts'
import { houseUrlOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { setWatched, watchedIds } from '../browse/watch-list.ts'

export function lotActions(app: App, id: AuctionId, watchers: HTMLElement): HTMLElement {
  const small = { class: 'button button-small' }
  const watch = button(
    t`Watch`,
    toggle,
    { ...small, 'aria-pressed': String(watchedIds().includes(id)) },
    icon('star'),
  )

  // Changes are sent one after another, so that the last tap wins.
  let changing: Promise<void> | undefined
  const accountList = () => import('../browse/account-watch-list.ts')
  if (app.identity !== undefined)
    accountList()
      .then(async ({ readWatchList }) => {
        const ids = await readWatchList(app)
        if (changing === undefined) watch.ariaPressed = String(ids.includes(id))
      })
      // The masthead shows a lost connection, and the button still works.
      .catch(() => undefined)

  function toggle(): void {
    const isWatched = watch.ariaPressed !== 'true'
    watch.ariaPressed = String(isWatched)
    if (app.identity === undefined) setWatched(id, isWatched)
    else
      changing = Promise.all([accountList(), changing])
        .then(([{ changeWatchList }]) => changeWatchList(app, id, isWatched))
        .catch((error: unknown) => {
          watch.ariaPressed = String(!isWatched)
          app.say(sentenceFor(error), 'bad')
        })
  }

  async function share(): Promise<void> {
    const url = `${houseUrlOf(location.href)}/share/${id}`
    try {
      await navigator.clipboard.writeText(url)
      app.say(t`Link copied.`, 'good')
    } catch {
      // Without a clipboard the reader copies it by hand.
      app.say(url, 'plain')
    }
  }
  return h(
    'div',
    { class: 'lot-actions' },
    watch,
    button(t`Copy link`, () => void share(), small, icon('link')),
    watchers,
  )
}
