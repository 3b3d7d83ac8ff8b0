/**
 * Keeps a page true while the browser translates it. Every entry point imports this before it renders.
 *
 * A translator replaces, merges and reorders text nodes, while Preact goes on updating the nodes that it created. So once
 * one of those is missing, they all stay out of the document, and the translator gets copies:
 *
 *     Preact's text ── its words change ───► a new copy, which is translated again
 *                   └─ only a figure does ─► that figure, which is never translated, changes in place
 *
 * No prototype is patched, because the embedded element runs in other people's pages.
 *
 * Source: docs/internals/spec.md TAP11.
 */
import { options } from 'preact'
import { splitAtFigures } from '../figures.ts'

/** A node of Preact's tree, with the short names on which its own add-ons rely. */
interface Rendered {
  readonly type: unknown
  /** The DOM node. */
  readonly __e: ChildNode | null
  /** The children. */
  readonly __k: readonly (Rendered | null)[] | null
}

type Root = Node & { readonly __k?: Rendered }

interface Copy {
  /** The element's child elements and words, in order. */
  readonly outline: readonly (Node | string)[]
  readonly figures: readonly HTMLElement[]
}

const roots = new Set<Root>()
const copies = new WeakMap<Node, Copy>()
let isTranslated = false
let isUpdateDue = false

const isText = (node: unknown): node is Text => node instanceof Text

/** Looks through components, which have no DOM node of their own. */
const listChildren = (parent: Rendered | undefined): readonly Rendered[] =>
  (parent?.__k ?? []).flatMap((child) => {
    if (typeof child?.type === 'function') return listChildren(child)
    return child?.__e ? child : []
  })

const listTopNodes = (): readonly Rendered[] => [...roots].flatMap((root) => listChildren(root.__k))

const hasLostText = (parent: Rendered): boolean =>
  listChildren(parent).some((child) =>
    isText(child.__e) ? child.__e.parentNode !== parent.__e : hasLostText(child),
  )

function wrap(...content: readonly (Node | string)[]): HTMLElement {
  const span = document.createElement('span')
  span.style.all = 'unset'
  span.append(...content)
  return span
}

/** Adds the elements that it creates for figures to `figures`. */
function copyText(parts: readonly string[], figures: HTMLElement[]): Node {
  if (parts.length === 1) return new Text(parts[0])

  const content = parts.map((part, at) => {
    if (at % 2 === 0) return part
    const figure = wrap(part)
    figure.translate = false
    figures.push(figure)
    return figure
  })
  // A flex or grid container must still see one item.
  return wrap(...content)
}

/** Unlike `replaceChildren`, this leaves an element that is in its place alone, so it keeps the focus. */
function setChildren(element: Node, children: readonly Node[]): void {
  for (const child of [...element.childNodes]) if (!children.includes(child)) child.remove()
  for (const [at, child] of children.entries())
    if (element.childNodes[at] !== child) element.insertBefore(child, element.childNodes[at] ?? null)
}

function updateCopies(rendered: Rendered): void {
  const element = rendered.__e as HTMLElement
  const children = listChildren(rendered)
  children.forEach(updateCopies)

  const nodes = children.map((child) => child.__e as ChildNode)
  const texts = nodes.filter(isText)
  const copy = copies.get(element)
  if (texts.length === 0 && copy === undefined) return

  const marksFigures = element.translate && !element.matches('option, textarea')
  const split = ({ data }: Text): readonly string[] => (marksFigures ? splitAtFigures(data) : [data])
  const outline = nodes.flatMap<Node | string>((node) =>
    isText(node) ? split(node).map((part, at) => (at % 2 === 0 ? part : '#')) : node,
  )
  const values = texts.flatMap((text) => split(text).filter((_, at) => at % 2 === 1))
  const hasSameWords =
    copy?.outline.length === outline.length && outline.every((part, at) => part === copy.outline[at])
  const isIntact = [...nodes, ...(copy?.figures ?? [])].every(
    (node) => element.contains(node) !== isText(node),
  )
  if (hasSameWords && isIntact) {
    for (const [at, figure] of copy.figures.entries())
      if (figure.textContent !== values[at]) figure.textContent = values[at] ?? ''
    return
  }

  const figures: HTMLElement[] = []
  const content = nodes.map((node) => (isText(node) ? copyText(split(node), figures) : node))
  setChildren(element, content)
  copies.set(element, { outline, figures })
  // A signal writes to its text node without a render.
  for (const text of texts) signalWrites.observe(text, { characterData: true })
}

/** A microtask runs before the next frame and the next tap. */
function updateSoon(): void {
  if (!isTranslated || isUpdateDue) return
  isUpdateDue = true
  queueMicrotask(() => {
    isUpdateDue = false
    listTopNodes().forEach(updateCopies)
  })
}

const signalWrites = new MutationObserver(updateSoon)

const removals = new MutationObserver((records) => {
  if (isTranslated || !records.some(({ removedNodes }) => [...removedNodes].some(isText))) return
  isTranslated = listTopNodes().some(hasLostText)
  updateSoon()
})

/** Preact calls `__` at the start of `render`. */
const hooks = options as typeof options & { __?: (content: unknown, root: Root) => void }
const { __: onRender, diffed } = hooks

hooks.__ = (content, root) => {
  onRender?.(content, root)
  for (const known of roots) if (!known.isConnected) roots.delete(known)
  roots.add(root)
  removals.observe(root, { childList: true, subtree: true })
}

hooks.diffed = (node) => {
  diffed?.(node)
  updateSoon()
}
