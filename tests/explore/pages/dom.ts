/** As much of a document as Preact needs to render a page, and the explorer to read it. Nothing has a style. */

const inlineTags = new Set(['a', 'b', 'bdi', 'em', 'span', 'strong', 'time'])

export class PageNode extends EventTarget {
  readonly localName: string
  readonly namespaceURI: string
  readonly childNodes: PageNode[] = []
  readonly style = { setProperty: (): void => {} }
  readonly dataset: Record<string, string> = {}
  /** Pages change this list only for animations. */
  readonly classList = { add(): void {}, remove(): void {}, toggle(): void {} }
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

  get children(): PageNode[] {
    return this.childNodes.filter((child) => child.nodeType === 1)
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

  append(child: PageNode): void {
    this.insertBefore(child, null)
  }

  appendChild(child: PageNode): PageNode {
    this.append(child)
    return child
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

  hasClass(name: string): boolean {
    return this.getAttribute('class')?.split(' ').includes(name) === true
  }

  /** Every element fits on the screen, so a long list renders all its rows. */
  getBoundingClientRect(): Record<string, number> {
    return { top: 0, left: 0, bottom: 100, right: 100, width: 100, height: 100 }
  }

  /** Pages search the document only to measure it, or to move the focus. */
  closest(): null {
    return null
  }

  querySelector(): null {
    return null
  }

  querySelectorAll(): PageNode[] {
    return []
  }

  contains(): boolean {
    return false
  }

  matches(): boolean {
    return false
  }

  focus(): void {}

  select(): void {}

  scrollIntoView(): void {}

  showModal(): void {}

  close(): void {}

  scrollTo(): void {}

  /** The visible elements below this one that pass a test, in the order of the page. */
  findAll(test: (node: PageNode) => boolean): PageNode[] {
    return this.childNodes
      .filter((child) => child.nodeType === 1 && child.getAttribute('hidden') === undefined)
      .flatMap((child) => [...(test(child) ? [child] : []), ...child.findAll(test)])
  }

  /** The visible text, with a line for each block. */
  get text(): string {
    return this.readText(() => false)
  }

  readText(isLeftOut: (node: PageNode) => boolean): string {
    return this.#collectText(isLeftOut)
      .replace(/[^\S\n]+/g, ' ')
      .replace(/ ?\n\s*/g, '\n')
      .trim()
  }

  #collectText(isLeftOut: (node: PageNode) => boolean): string {
    if (this.nodeType === 3) return String(this.data)
    if (this.getAttribute('hidden') !== undefined || isLeftOut(this)) return ''
    const gap = inlineTags.has(this.localName) ? ' ' : '\n'
    return gap + this.childNodes.map((child) => child.#collectText(isLeftOut)).join('') + gap
  }
}
