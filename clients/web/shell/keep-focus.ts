/**
 * Keeps a keyboard or a screen reader in its place, where the browser would send it to the top of the page.
 *
 *     the focused control goes away   the row or section around it gets the focus
 *     it had a `data-place`           its successor with that name gets it, as after a registration
 *     the reader comes back           the link by which they left gets it
 *
 * Source: docs/internals/spec.md TAP14.
 */

export function keepFocus(main: HTMLElement): void {
  /** The addresses from which the reader came to this page. */
  const trail: string[] = []
  /** The last focused element, and those around it. */
  let path: readonly HTMLElement[] = []
  /** Selects the element that gets the focus once it exists. */
  let awaited: string | undefined

  function moveTo(element: HTMLElement): void {
    if (element.tabIndex < 0) element.tabIndex = -1
    element.focus({ preventScroll: true })
  }

  function restore(): void {
    const [last] = path
    if (last?.isConnected === false && document.activeElement === document.body) {
      const place = last.closest('[data-place]')?.getAttribute('data-place')
      moveTo(path.find((one) => one.matches('main li, main section')) ?? main)
      if (place) awaited = `[data-place="${place}"]`
    }

    const found = awaited && main.querySelector<HTMLElement>(awaited)
    if (found) moveTo(found)
  }

  document.addEventListener('focusin', (event) => {
    const target = event.target as HTMLElement
    if (target !== main) awaited = undefined
    if (!target.closest('dialog')) path = event.composedPath().filter((node) => node instanceof HTMLElement)
  })

  window.addEventListener('hashchange', ({ newURL, oldURL }) => {
    const at = trail.lastIndexOf(newURL)
    awaited = at === -1 ? undefined : `a[href=${JSON.stringify(new URL(oldURL).hash)}]:not(nav *)`
    if (at === -1) trail.push(oldURL)
    else trail.length = at
  })

  // Dialogs and pages that place the focus themselves come first.
  const changes = new MutationObserver(() => requestAnimationFrame(restore))
  changes.observe(document.body, { childList: true, subtree: true })
}
