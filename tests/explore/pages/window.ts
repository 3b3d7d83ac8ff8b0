/** One tab: the globals of a browser that the pages use. Closing it ends its timers and its connections. */
import { setMaxListeners } from 'node:events'
import { PageNode } from './dom.ts'
import type { Network } from './network.ts'

class SilentObserver {
  observe(): void {}
  unobserve(): void {}
  disconnect(): void {}
}

class PageStorage extends Map<string, string> {
  getItem(key: string): string | null {
    return this.get(key) ?? null
  }

  setItem(key: string, value: string): void {
    this.set(key, value)
  }

  removeItem(key: string): void {
    this.delete(key)
  }
}

const ignore = (): void => {}

export class PageWindow {
  readonly network: Network
  readonly body = new PageNode('body')
  readonly main: PageNode
  readonly location: URL
  readonly localStorage = new PageStorage()
  readonly globals: Record<string, unknown>
  readonly #events = new EventTarget()
  readonly #timers = new Set<NodeJS.Timeout>()
  #isClosed = false

  /** The body gets an empty element for each one in `html` that has an id. */
  constructor(html: string, hash: string, network: Network) {
    for (const [, name = '', id] of html.matchAll(/<(\w+)[^>]* id="([^"]+)"/g)) {
      const region = new PageNode(name)
      region.setAttribute('id', id)
      this.body.append(region)
    }
    this.network = network
    this.main = this.#findById('main') as PageNode
    this.location = Object.assign(new URL(hash, 'http://auction.invalid/'), {
      replace: (to: string) => this.#navigate(to),
    })
    this.globals = this.#createGlobals()
    Object.assign(this.globals, { window: this.globals, globalThis: this.globals })
    Object.setPrototypeOf(this.globals, globalThis)
  }

  /** Ends any trouble of the network. */
  recover(): void {
    if (this.network.recover()) this.#events.dispatchEvent(new Event('online'))
  }

  close(): void {
    this.#isClosed = true
    this.network.close()
    for (const timer of this.#timers) clearTimeout(timer)
  }

  #navigate(hash: string): void {
    const oldURL = this.location.href
    this.location.hash = hash
    const event = Object.assign(new Event('hashchange'), { oldURL, newURL: this.location.href })
    this.#setTimer(() => this.#events.dispatchEvent(event), 0)
  }

  #findById(id: string): PageNode | null {
    return this.body.findAll((node) => node.getAttribute('id') === id)[0] ?? null
  }

  #setTimer(fire: () => void, delayMs: number | undefined, repeats = false): NodeJS.Timeout | undefined {
    if (this.#isClosed) return undefined
    // An exception becomes an unhandled rejection, which the browser reports.
    const timer = (repeats ? setInterval : setTimeout)(async () => fire(), delayMs)
    this.#timers.add(timer)
    return timer
  }

  #createDocument(): PageNode {
    return Object.assign(new PageNode('#document'), {
      hidden: false,
      baseURI: this.location.href,
      documentElement: new PageNode('html'),
      head: new PageNode('head'),
      body: this.body,
      createElement: (name: string) => new PageNode(name),
      createElementNS: (namespace: string, name: string) => new PageNode(name, namespace),
      createTextNode: (data: string) => Object.assign(new PageNode('#text'), { data }),
      getElementById: (id: string) => this.#findById(id),
    })
  }

  #createGlobals(): Record<string, unknown> {
    const { localStorage, location, network } = this
    const events = this.#events
    const document = this.#createDocument()
    setMaxListeners(0, events, document)

    function PageSocket(address: string, subprotocols: string[]): object {
      return network.openSocket(address, subprotocols)
    }
    return {
      document,
      location,
      localStorage,
      sessionStorage: new PageStorage(),
      history: { replaceState: ignore },
      navigator: { language: 'en-US', languages: ['en-US'], userAgent: '', onLine: true },
      addEventListener: events.addEventListener.bind(events),
      removeEventListener: events.removeEventListener.bind(events),
      matchMedia: () => Object.assign(new EventTarget(), { matches: false }),
      getComputedStyle: () => ({ getPropertyValue: () => '' }),
      innerHeight: 1_000,
      scrollTo: ignore,
      scrollBy: ignore,
      setTimeout: (fire: () => void, delayMs?: number) => this.#setTimer(fire, delayMs),
      setInterval: (fire: () => void, delayMs: number) => this.#setTimer(fire, delayMs, true),
      requestAnimationFrame: (fire: () => void) => this.#setTimer(fire, 0),
      cancelAnimationFrame: clearTimeout,
      fetch: network.fetch.bind(network),
      WebSocket: PageSocket,
      performance,
      crypto,
      Element: PageNode,
      HTMLElement: PageNode,
      HTMLDialogElement: PageNode,
      HTMLInputElement: PageNode,
      IntersectionObserver: SilentObserver,
      MutationObserver: SilentObserver,
      ResizeObserver: SilentObserver,
    }
  }
}
