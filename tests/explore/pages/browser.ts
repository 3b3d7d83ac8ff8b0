/** Opens the web client's pages without a real browser. The whole client runs in this process, against the real server. */

import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { isBroken, type Verdict } from '../laws/verdicts.ts'
import { Finding } from '../steps.ts'
import { bundleClient, type StartClient } from './bundle.ts'
import type { PageNode } from './dom.ts'
import { type Mishap, Network } from './network.ts'
import { PageWindow } from './window.ts'

const identityKey = 'martillo.identity'
/** A device that has shown a win on a lot's page or in the bid bar shows no notice of it later (TAP15). */
const dismissalsPrefix = 'martillo.dismissed:'
const loadTimeoutMs = 60_000
/** A page may show one thing first, and correct it with a later response. */
const correctionTimeoutMs = 10_000

const isWaiting = (node: PageNode): boolean =>
  node.getAttribute('aria-busy') === 'true' ||
  node.hasClass('placeholder') ||
  (node.localName === 'p' && node.text === 'Loading…')

export class Browser {
  readonly #server: { readonly url: string }
  readonly #startClient: StartClient
  readonly #html: string
  /** Errors that no page has handled. A real browser would print them to its console. */
  readonly #errors: unknown[] = []
  readonly #noteError = (error: unknown): void => void this.#errors.push(error)

  private constructor(server: { readonly url: string }, startClient: StartClient, html: string) {
    this.#server = server
    this.#startClient = startClient
    this.#html = html
    process.on('unhandledRejection', this.#noteError)
  }

  /** `main` is the server's `dist/main.js`. Resolves with `undefined` if the sources of its pages are not beside `dist`. */
  static async start(main: string, server: { readonly url: string }): Promise<Browser | undefined> {
    const folder = join(dirname(main), '../clients/web')
    if (!existsSync(folder)) return undefined
    return new Browser(server, await bundleClient(folder), readFileSync(join(folder, 'index.html'), 'utf8'))
  }

  stop(): void {
    process.off('unhandledRejection', this.#noteError)
  }

  /** Opens a page on a new device, which is signed in if there is a token. Resolves once it has loaded, or has met its mishap. */
  async open(hash: string, token: string | undefined, mishap?: Mishap): Promise<PageWindow> {
    const tab = new PageWindow(this.#html, hash, new Network(this.#server, mishap))
    if (token !== undefined) tab.localStorage.setItem(identityKey, JSON.stringify({ token }))
    return await this.#start(hash, tab)
  }

  /**
   * Opens a page with the dismissed notices and the identity of `like`, whose token may have been renewed.
   * `token` counts if that tab has been signed out.
   */
  openCopy(hash: string, token: string | undefined, like: PageWindow): Promise<PageWindow> {
    const identity = like.localStorage.getItem(identityKey)
    if (identity === null) return this.open(hash, token)

    const tab = new PageWindow(this.#html, hash, new Network(this.#server, undefined))
    tab.localStorage.setItem(identityKey, identity)
    for (const [key, value] of like.localStorage)
      if (key.startsWith(dismissalsPrefix)) tab.localStorage.setItem(key, value)
    return this.#start(hash, tab)
  }

  async #start(hash: string, tab: PageWindow): Promise<PageWindow> {
    try {
      await this.#startClient(tab.globals)
      await this.#waitUntilLoaded(hash, tab)
      return tab
    } catch (error) {
      tab.close()
      throw error
    }
  }

  /** Opens a page for a moment. It gets some time to correct what `inspect` finds broken. */
  async visit(
    hash: string,
    token: string | undefined,
    inspect: (page: PageNode) => Verdict[],
  ): Promise<Verdict[]> {
    const tab = await this.open(hash, token)
    try {
      const deadlineMs = performance.now() + correctionTimeoutMs
      while (inspect(tab.main).some(isBroken) && performance.now() < deadlineMs) {
        await setTimeout(50)
        await this.#waitUntilLoaded(hash, tab)
      }
      return inspect(tab.main)
    } finally {
      tab.close()
    }
  }

  async #waitUntilLoaded(hash: string, { main, network }: PageWindow): Promise<void> {
    const deadlineMs = performance.now() + loadTimeoutMs
    for (let quietTurns = 0; quietTurns < 3; await setTimeout(5)) {
      const errors = this.#errors.splice(0).map((error) => (error instanceof Error ? error.stack : error))
      if (errors.length > 0) throw new Finding('a page fails', errors.join('\n'))

      const isLoading =
        network.isBusy || (network.struckPath === undefined && main.findAll(isWaiting).length > 0)
      quietTurns = isLoading ? 0 : quietTurns + 1
      if (performance.now() > deadlineMs) throw new Finding('a page does not load', `${hash}\n${main.text}`)
    }
  }
}
