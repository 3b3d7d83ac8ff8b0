/**
 * A view whose code is loaded when it is shown.
 * The first page comes sooner without it.
 *
 * Invariant: a view that was left before its code came is never on the page.
 */
import type { View } from './app.ts'
import { button, h } from './dom.ts'
import { t } from './text.ts'

/** `title`: until the view has one of its own. */
export function laterView(title: string, load: () => Promise<View>): View {
  const waiting = h('div', { class: 'lot-waiting placeholder', 'aria-hidden': 'true' })
  const element = h('div', {}, h('section', { class: 'page' }, waiting))
  let view: View | undefined
  let hasLeft = false
  load().then(
    (loaded) => {
      view = loaded
      if (hasLeft) {
        loaded.leave()
        return
      }
      document.title = `${loaded.title} · Martillo`
      element.replaceChildren(loaded.element)
    },
    (error: unknown) => {
      // The house has a newer version by now, or cannot be reached. Errors of our own are thrown.
      if (!(error instanceof TypeError)) throw error
      const reload = button(t`Reload the page`, () => location.reload())
      const text = h('p', { class: 'empty-title' }, t`This part of the page could not be loaded.`)
      element.replaceChildren(
        h('section', { class: 'page' }, h('div', { class: 'empty', role: 'alert' }, text, reload)),
      )
    },
  )
  return {
    element,
    title,
    leave() {
      hasLeft = true
      view?.leave()
    },
  }
}
