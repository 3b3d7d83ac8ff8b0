/**
 * Makes a tap do what the reader saw. A finger lands a moment after the eye has chosen, so a control that has just
 * changed is held for that moment: a tap on it does nothing, and the page says why.
 *
 * This file watches where the controls are. `use-tap-guard.ts` ties a component to it.
 *
 *     every control   is held when it takes another's place, or when its label names another figure or record
 *     with a stake    is held when it moves at all, or when a control that covered it goes away
 *
 * The reader's own scrolling and typing hold nothing. Source: docs/internals/spec.md TAP1.
 */

/** Longer than a reaction, and than the gap of a double tap. */
export const holdMs = 700

type Box = Pick<DOMRect, 'x' | 'y' | 'width' | 'height'>

export interface GuardedControl {
  readonly element: HTMLElement
  hasStake(): boolean
  isHeld(): boolean
  hold(reason: 'moved' | 'relabelled'): void
  /** Tells the reader why a tap did nothing. */
  explain(): void
}

/** A control as the last frame showed it. */
interface Sighting {
  readonly onScreen: Box
  /** Where the control would be if nothing were scrolled. */
  readonly onPage: Box
  readonly label: string
}

/** A place on the screen that a control has left, or where it was tapped. A finger may still be on its way there. */
interface Trace {
  readonly control: GuardedControl
  readonly box: Box
  readonly atMs: number
}

/** A hidden control has no sighting. */
const controls = new Map<GuardedControl, Sighting | undefined>()
let traces: Trace[] = []
let pageHeight = 0
let isSurveyDue = false
/** The types of the events that the reader has caused since the last frame. */
const ownActs = new Set<string>()
/** The finger came down on a held control, so its click must reach nothing, however late it lifts. */
let isTapVoid = false
let mutations: MutationObserver | undefined

const overlaps = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height

/** After a smaller shift, a finger that was aimed at the middle still lands well inside. */
const isShifted = (from: Box, to: Box): boolean =>
  Math.abs(to.x - from.x) > to.width / 3 || Math.abs(to.y - from.y) > to.height / 3

/** Scrolling moves a control on the screen, a fixed one on the page, and a sticky one on both, in opposite directions. */
const isScrolled = (from: Sighting, to: Sighting): boolean =>
  !isShifted(from.onPage, to.onPage) || (to.onScreen.y - from.onScreen.y) * (to.onPage.y - from.onPage.y) < 0

const locate = (event: MouseEvent): Box => ({ x: event.clientX, y: event.clientY, width: 1, height: 1 })

function sight(element: HTMLElement): Sighting | undefined {
  const onScreen = element.getBoundingClientRect()
  const { width, height } = onScreen
  if (width === 0) return undefined

  let { x, y } = onScreen
  for (let node: Node | undefined = element; node; node = node.parentNode ?? (node as ShadowRoot).host) {
    x += (node as Element).scrollLeft ?? 0
    y += (node as Element).scrollTop ?? 0
  }
  const label = `${element.getAttribute('aria-label')} ${element.textContent?.replace(/\D/g, '')}`
  return { onScreen, onPage: { x, y, width, height }, label }
}

/** Compares every control with the last frame, and holds those that a tap could hit by mistake. */
function survey(): void {
  const atMs = performance.now()
  const { scrollHeight } = document.documentElement
  // A page that gets shorter can scroll by itself.
  const hasShrunk = scrollHeight < pageHeight
  pageHeight = scrollHeight

  const left: Trace[] = []
  const changes = [...controls].map(([control, before]) => {
    const now = sight(control.element)
    const hasMoved =
      before !== undefined &&
      now !== undefined &&
      !ownActs.has('resize') &&
      isShifted(before.onScreen, now.onScreen) &&
      (hasShrunk || !isScrolled(before, now))
    if (before && (hasMoved || !now)) left.push({ control, box: before.onScreen, atMs })
    if (control.element.isConnected) controls.set(control, now)
    else controls.delete(control)
    return { control, before, now, hasMoved }
  })
  traces = [...traces.filter((trace) => atMs - trace.atMs < holdMs), ...left]

  const isOwnDoing = ownActs.size > 0
  for (const { control, before, now, hasMoved } of changes) {
    if (now === undefined || now.onScreen.y > window.innerHeight) continue
    const isOver = (trace: Trace): boolean => trace.control !== control && overlaps(trace.box, now.onScreen)
    const isIntruder = (hasMoved || !before) && !isTyping() && traces.some(isOver)
    const isSurprise = !isOwnDoing && before !== undefined
    if (isIntruder || (isSurprise && control.hasStake() && (hasMoved || left.some(isOver))))
      control.hold('moved')
    else if (isSurprise && !control.hasStake() && before.label !== now.label) control.hold('relabelled')
  }
}

function surveySoon(): void {
  if (isSurveyDue) return
  isSurveyDue = true
  requestAnimationFrame(() => {
    isSurveyDue = false
    survey()
    ownActs.clear()
  })
}

/** A held control lets the pointer through, so the finger lands on an element around it. */
function checkTouch(event: PointerEvent): void {
  const target = event.composedPath()[0] as Node
  const touched = [...controls.keys()].find(
    (control) =>
      control.isHeld() &&
      (target.contains(control.element) || control.element.contains(target)) &&
      overlaps(locate(event), control.element.getBoundingClientRect()),
  )
  isTapVoid = touched !== undefined
  touched?.explain()
}

/** A control that has moved since the last frame is held before it is pressed, rather than during the press. */
function noteApproach(event: PointerEvent): void {
  if ((event.composedPath()[0] as Element).closest?.('button')) survey()
}

function noteAct(event: Event): void {
  if (event.type === 'click' && isTapVoid && (event as MouseEvent).detail > 0) {
    event.preventDefault()
    event.stopImmediatePropagation()
    return
  }
  // A tap on the background changes nothing, so it excuses nothing.
  if (event.type === 'click' && !(event.composedPath()[0] as Element).closest?.('a, button, summary')) return
  ownActs.add(event.type)
  surveySoon()
}

function startWatching(): MutationObserver {
  document.addEventListener('pointerover', noteApproach, true)
  document.addEventListener('pointerdown', checkTouch, true)
  for (const type of ['click', 'input']) document.addEventListener(type, noteAct, true)
  window.addEventListener('resize', noteAct)
  document.addEventListener('scroll', surveySoon, true)
  // A picture or a font moves things without changing the document.
  new ResizeObserver(surveySoon).observe(document.body)
  return new MutationObserver(surveySoon)
}

/** Watches a control until its element leaves the document. */
export function watchControl(control: GuardedControl): void {
  if (!control.element.isConnected) return
  mutations ??= startWatching()
  const everything = { attributes: true, characterData: true, childList: true, subtree: true }
  mutations.observe(control.element.getRootNode(), everything)
  controls.set(control, undefined)
  surveySoon()
}

/** Whether the page is being changed by what the reader has just entered in a field. */
export const isTyping = (): boolean => ownActs.has('input')

/** Call this before asking whether a tapped control is held. The control may have moved since the last frame. */
export function noteTap(control: GuardedControl, event: MouseEvent): void {
  if (!controls.has(control)) return
  const box = locate(event)
  const seen = controls.get(control)
  if (seen === undefined || !overlaps(box, seen.onScreen)) survey()
  traces.push({ control, box, atMs: performance.now() })
}
