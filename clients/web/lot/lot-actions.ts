/**
 * The buttons that watch and share an auction.
 *
 * Invariant: the shared address is the one with a link preview. Source: docs/reference/spec.md PAGE1.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { App } from '../base/app.ts'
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

  function toggle(): void {
    const isWatched = watch.ariaPressed !== 'true'
    setWatched(id, isWatched)
    watch.ariaPressed = String(isWatched)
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
