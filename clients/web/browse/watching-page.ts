/**
 * The watch list, as live cards.
 *
 * Invariant: an auction leaves the list by itself only when the house says that it is gone.
 */
import { ProblemError } from '../../core/index.ts'
import { type App, sentenceFor, type View } from '../base/app.ts'
import { h, setText, show } from '../base/dom.ts'
import { t } from '../base/text.ts'
import { LiveCards } from './live-cards.ts'
import { setWatched, watchedIds } from './watch-list.ts'

export function watchingPage(app: App): View {
  const title = t`Watch list`
  const cards = new LiveCards(app, {}, title)
  const notice = h(
    'p',
    { class: 'empty', role: 'status', hidden: true },
    t`Press “Watch” on a lot to keep it here, in this browser.`,
  )
  let hasLeft = false
  const asked = watchedIds().map((id) =>
    app.http.auction(id).catch((error: unknown) => {
      if (error instanceof ProblemError && [404, 410].includes(error.problem.status)) setWatched(id, false)
      else {
        setText(notice, sentenceFor(error))
        show(notice, true)
      }
      return []
    }),
  )
  void Promise.all(asked).then((found) => {
    if (hasLeft) return
    if (!cards.add(found.flat())) show(notice, true)
    cards.arrange()
  })
  return {
    element: h(
      'section',
      { class: 'page' },
      h('div', { class: 'page-head' }, h('h1', {}, title)),
      cards.element,
      notice,
    ),
    title,
    leave() {
      hasLeft = true
      cards.leave()
    },
  }
}
