/** As much of a document as Preact needs to render a page, and the explorer to read it. Nothing has a size or a style. */

const inlineTags = new Set(['a', 'b', 'bdi', 'em', 'span', 'strong', 'time'])

export class PageNode extends EventTarget {
  readonly localName: string
  readonly namespaceURI: string
  readonly childNodes: PageNode[] = []
  readonly style = { setProperty: (): void => {} }
  readonly #attributes = new Map<string, string>()
  parentNode: PageNode | null = null
  /** The content of a text node. */
  data = ''

  constructor(localName: string, namespaceURI = 'http://www.w3.org/1999/xhtml') {
    super()
    this.localName = localName
    this.namespaceURI = namespaceURI
  }

  get nodeType(): number {
    return this.localName === '#text' ? 3 : 1
  }

  get firstChild(): PageNode | null {
    return this.childNodes[0] ?? null
  }

  get nextSibling(): PageNode | null {
    const siblings = this.parentNode?.childNodes ?? []
    return siblings[siblings.indexOf(this) + 1] ?? null
  }

  insertBefore(child: PageNode, next: PageNode | null): void {
    child.remove()
    this.childNodes.splice(next === null ? this.childNodes.length : this.childNodes.indexOf(next), 0, child)
    child.parentNode = this
  }

  remove(): void {
    this.parentNode?.childNodes.splice(this.parentNode.childNodes.indexOf(this), 1)
    this.parentNode = null
  }

  getAttribute(name: string): string | undefined {
    return this.#attributes.get(name)
  }

  setAttribute(name: string, value: unknown): void {
    this.#attributes.set(name, String(value))
  }

  removeAttribute(name: string): void {
    this.#attributes.delete(name)
  }

  /** Pages search the document only to measure it, or to move the focus. */
  closest(): null {
    return null
  }

  querySelector(): null {
    return null
  }

  matches(): boolean {
    return false
  }

  focus(): void {}

  /** The visible elements below this one that pass a test, in the order of the page. */
  findAll(test: (node: PageNode) => boolean): PageNode[] {
    return this.childNodes
      .filter((child) => child.nodeType === 1 && child.getAttribute('hidden') === undefined)
      .flatMap((child) => [...(test(child) ? [child] : []), ...child.findAll(test)])
  }

  /** The visible text, with a line for each block. */
  get text(): string {
    return this.#collectText()
      .replace(/[^\S\n]+/g, ' ')
      .replace(/ ?\n\s*/g, '\n')
      .trim()
  }

  #collectText(): string {
    if (this.nodeType === 3) return String(this.data)
    if (this.getAttribute('hidden') !== undefined) return ''
    const gap = inlineTags.has(this.localName) ? ' ' : '\n'
    return gap + this.childNodes.map((child) => child.#collectText()).join('') + gap
  }
}

class SilentObserver {
  observe(): void {}
  unobserve(): void {}
  disconnect(): void {}
}

/** The globals of a browser that the pages use, apart from the network. */
export function createWindow(): Record<string, unknown> {
  const events = new EventTarget()
  const document = Object.assign(new PageNode('#document'), {
    hidden: false,
    documentElement: new PageNode('html'),
    body: new PageNode('body'),
    createElement: (name: string) => new PageNode(name),
    createElementNS: (namespace: string, name: string) => new PageNode(name, namespace),
    createTextNode: (data: string) => Object.assign(new PageNode('#text'), { data }),
    getElementById: () => null,
  })
  // A timer that a page leaves behind must not keep the explorer running.
  const setTimer = (fire: () => void, delayMs?: number): NodeJS.Timeout => setTimeout(fire, delayMs).unref()
  return {
    document,
    location: new URL('http://auction.invalid/'),
    navigator: { language: 'en-US', languages: ['en-US'], userAgent: '' },
    addEventListener: events.addEventListener.bind(events),
    removeEventListener: events.removeEventListener.bind(events),
    matchMedia: () => Object.assign(new EventTarget(), { matches: false }),
    setTimeout: setTimer,
    clearTimeout,
    setInterval: (fire: () => void, delayMs: number) => setInterval(fire, delayMs).unref(),
    clearInterval,
    requestAnimationFrame: setTimer,
    cancelAnimationFrame: clearTimeout,
    queueMicrotask,
    structuredClone,
    performance,
    crypto,
    atob,
    btoa,
    AbortController,
    CustomEvent: Event,
    Event,
    EventTarget,
    HTMLElement: PageNode,
    IntersectionObserver: SilentObserver,
    ResizeObserver: SilentObserver,
    MessageChannel,
    TextDecoder,
    TextEncoder,
    URL,
    URLSearchParams,
  }
}
