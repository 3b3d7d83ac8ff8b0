/**
 * Keeps notices and toasts clear of the main buttons, bid fields and totals of every page, by measuring where those are.
 * `notice-places.css` has the places. Source: docs/internals/spec.md TAP16.
 */
import './notice-places.css'

/** In order of preference. The last one is cut to the space above the first button, so it is always free. */
const places = ['usual', 'top', 'masthead']

/** The bid button, and whatever stands in its place, such as "Get a paddle". */
const mainButtons = 'main .bid-bar, main .button-primary'

/** What the reader checks before they press such a button. */
const amounts = 'main .amount-field, main .quick, main .invoice-balance, main .next-step-total'

const measureAll = (selector: string): DOMRect[] =>
  Array.from(document.querySelectorAll(selector), (element) => element.getBoundingClientRect())

const overlaps = (a: DOMRect, b: DOMRect): boolean =>
  a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom

function placeLayer(id: string, buttons: readonly DOMRect[]): void {
  const obstacles = [...buttons, ...measureAll(id === 'toasts' ? '#notices .notice' : amounts)]
  const { dataset } = document.getElementById(id) as HTMLElement
  const measureShown = (): DOMRect[] => measureAll(`#${id} > *`).filter(({ height }) => height > 1)
  const isFreeAt = (place: string): boolean => {
    dataset['at'] = place
    return !measureShown().some((box) => obstacles.some((other) => overlaps(box, other)))
  }

  // While a list of buttons scrolls past, a notice stays where it is instead of jumping into each gap.
  const isSteady = buttons.length > 1 && measureShown().length > 0
  if (!isSteady || !isFreeAt(dataset['at'] ?? 'usual')) places.some(isFreeAt)
}

function placeNotices(): void {
  const mastheadBottom = Math.max(0, measureAll('.masthead')[0]?.bottom ?? 0)
  const buttons = measureAll(mainButtons).filter(
    ({ bottom, top }) => bottom > mastheadBottom && top < window.innerHeight,
  )
  const clearHeight = Math.min(window.innerHeight, ...buttons.map(({ top }) => top))
  for (const id of ['notices', 'toasts']) {
    const { style } = document.getElementById(id) as HTMLElement
    const above = id === 'toasts' ? measureAll('#notices[data-at="top"] .notice') : []
    style.setProperty('--free-top', `${Math.max(mastheadBottom, ...above.map(({ bottom }) => bottom))}px`)
    style.setProperty('--masthead-bottom', `${mastheadBottom}px`)
    style.setProperty('--clear-height', `${clearHeight}px`)
    placeLayer(id, buttons)
  }
}

/** Returns a function that stops it. */
export function keepNoticesClear(): () => void {
  let frame = 0
  const placeSoon = (): void => {
    cancelAnimationFrame(frame)
    frame = requestAnimationFrame(placeNotices)
  }

  const events = ['scroll', 'resize', 'animationend']
  for (const type of events) window.addEventListener(type, placeSoon)
  const changes = new MutationObserver(placeSoon)
  changes.observe(document.body, { childList: true, subtree: true })
  // A picture or a font moves buttons without changing the document.
  const sizes = new ResizeObserver(placeSoon)
  sizes.observe(document.body)

  return () => {
    for (const type of events) window.removeEventListener(type, placeSoon)
    changes.disconnect()
    sizes.disconnect()
  }
}
