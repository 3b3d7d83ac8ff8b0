/**
 * Opens the web client's pages without a real browser. Their own components, session and HTTP client run in this
 * process, against the real server, which costs a few milliseconds for each page.
 */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { createContext, runInContext } from 'node:vm'
import { memoize } from 'es-toolkit'
import { build } from 'vite'
import { WebSocket } from 'ws'
import { Finding, type Json } from '../steps.ts'
import { createWindow, PageNode } from './dom.ts'

const loadTimeoutMs = 60_000
/** A page may show one thing first, and correct it with a later response. */
const correctionTimeoutMs = 10_000

/** Does what `main.ts` and the frame do for one page. */
const entry = `
import { h, render } from 'preact'
import { useErrorBoundary } from 'preact/hooks'
import { connect } from './base/app.ts'
import { identityOf } from './base/identity.ts'
import { routeOf } from './base/route.ts'
import { durableStore } from './base/storage.ts'
import { AppContext } from './base/ui/app-context.ts'
import { loadPage } from './pages.tsx'

function Guarded({ children }) {
  const [error] = useErrorBoundary()
  return error === undefined ? children : h('failure', null, String(error.stack))
}

// On an open socket, a part of a page waits for its topic's first value before it sends a request.
function trackFirstValues(session, awaitedTopics) {
  const listen = session.listen.bind(session)
  session.listen = (kind, id, listener) => {
    const topic = { kind, id }
    if (session.isLive) awaitedTopics.add(topic)
    const stop = listen(kind, id, (value) => {
      awaitedTopics.delete(topic)
      listener(value)
    })
    return () => {
      awaitedTopics.delete(topic)
      stop()
    }
  }
}

globalThis.showPage = async (url, token, hash, main, awaitedTopics) => {
  const app = { ...connect({ url, identity: identityOf(token), keep: durableStore }), say() {}, go() {} }
  trackFirstValues(app.session, awaitedTopics)
  render(h(AppContext.Provider, { value: app }, h(Guarded, null, await loadPage(app, routeOf(hash)))), main)
  return () => {
    render(null, main)
    app.session.close()
  }
}`

const bundlePages = memoize(async (folder: string): Promise<string> => {
  const input = join(folder, 'explored.js')
  const built: Json = await build({
    root: folder,
    configFile: false,
    logLevel: 'error',
    plugins: [
      {
        name: 'explored-pages',
        enforce: 'pre',
        resolveId: (id) => (id === input ? id : id.endsWith('.css') ? '\0no-style' : undefined),
        load: (id) => (id === input ? entry : id === '\0no-style' ? '' : undefined),
      },
    ],
    define: { 'import.meta.url': 'location.href' },
    build: {
      write: false,
      minify: false,
      modulePreload: false,
      target: 'esnext',
      rolldownOptions: { input, output: { codeSplitting: false } },
    },
  })
  return built.output[0].code.replaceAll('import.meta', '({})')
})

const isWaiting = (node: PageNode): boolean =>
  node.getAttribute('aria-busy') === 'true' ||
  /\bplaceholder\b/.test(node.getAttribute('class') ?? '') ||
  (node.localName === 'p' && node.text === 'Loading…')

export class Browser {
  readonly #window = createContext({ ...createWindow(), WebSocket, fetch: this.#fetch.bind(this) })
  #requestsInFlight = 0

  /** `main` is the server's `dist/main.js`. Resolves with `undefined` if the sources of its pages are not beside `dist`. */
  static async start(main: string): Promise<Browser | undefined> {
    const folder = join(dirname(main), '../clients/web')
    if (!existsSync(folder)) return undefined
    const browser = new Browser()
    const code = `globalThis.window = globalThis; (async () => { 'use strict'; ${await bundlePages(folder)}\n})()`
    await runInContext(code, browser.#window, { filename: 'pages.js' })
    return browser
  }

  async #fetch(url: string, request: RequestInit): Promise<Response> {
    this.#requestsInFlight++
    try {
      const response = await fetch(url, request)
      const body = await response.arrayBuffer()
      return new Response(body.byteLength === 0 ? null : body, response)
    } finally {
      this.#requestsInFlight--
    }
  }

  /** Opens the page at `address` for a token. Resolves with the faults that `inspect` keeps finding on it. */
  async visit<Fault>(address: URL, token: string, inspect: (page: PageNode) => Fault[]): Promise<Fault[]> {
    const page = new PageNode('main')
    const awaitedTopics = new Set<object>()
    const leave: () => void = await this.#window['showPage'](
      address.origin,
      token,
      address.hash,
      page,
      awaitedTopics,
    )
    try {
      await this.#waitUntilLoaded(address, page, awaitedTopics)
      const deadlineMs = performance.now() + correctionTimeoutMs
      while (inspect(page).length > 0 && performance.now() < deadlineMs) {
        await setTimeout(50)
        await this.#waitUntilLoaded(address, page, awaitedTopics)
      }
      return inspect(page)
    } finally {
      leave()
    }
  }

  async #waitUntilLoaded({ hash }: URL, page: PageNode, awaitedTopics: ReadonlySet<object>): Promise<void> {
    const deadlineMs = performance.now() + loadTimeoutMs
    for (let quietTurns = 0; quietTurns < 2; await setTimeout(3)) {
      const isLoading =
        this.#requestsInFlight > 0 || awaitedTopics.size > 0 || page.findAll(isWaiting).length > 0
      quietTurns = isLoading ? 0 : quietTurns + 1
      if (performance.now() > deadlineMs) throw new Finding('a page does not load', `${hash}\n${page.text}`)
    }
    const [failure] = page.findAll(({ localName }) => localName === 'failure')
    if (failure !== undefined) throw new Finding('a page fails', `${hash}\n${failure.text}`)
  }
}
