/**
 * `<martillo-auction auction="ID">`: an auction of this house in any page.
 *
 * The house serves this as one file, /martillo-auction.js, and is found by where that came from (or by the attribute `house`). The
 * page says who its reader is by `MartilloAuction.tokens`. Invariant: nothing of the page is read or changed outside the element, and
 * without a token nothing can be bid. Source: docs/guides/embedding.md; docs/reference/spec.md CLIENT27.
 */

import type { AuctionId } from '../../../protocol/ids.ts'
import { isId } from '../../../protocol/ids.ts'
import type { Connected, LotApp, Tone } from '../base/app.ts'
import { askTwice } from '../base/ask-twice.ts'
import { h, icon } from '../base/dom.ts'
import { houseUrlOf } from '../base/route.ts'
import { SharedHouses, type TokenSource } from './house.ts'
import { lotView } from './lot-view.ts'
import { styles } from './styles.ts'

const ownHouse = houseUrlOf(import.meta.url)
const houses = new SharedHouses()
const saidMs = 8_000

export class MartilloAuction extends HTMLElement {
  static readonly observedAttributes = ['auction', 'house']

  /**
   * Gives the token of the page's reader, or `undefined` for one who only watches. It is called before the first connection,
   * and with `true` when the house no longer accepts the last token.
   */
  static set tokens(tokens: TokenSource | undefined) {
    houses.setTokens(tokens)
  }

  readonly #root = this.attachShadow({ mode: 'open' })
  readonly #said = h('p', { class: 'message embedded-said', role: 'status' })
  #end: (() => void) | undefined
  #isDue = false

  constructor() {
    super()
    this.#root.adoptedStyleSheets = [styles()]
    this.#root.addEventListener('click', (event) => this.#pressed(event))
  }

  connectedCallback(): void {
    this.#restart()
  }

  disconnectedCallback(): void {
    this.#restart()
  }

  attributeChangedCallback(): void {
    this.#restart()
  }

  /** Once for all changes of this turn: a page may set `tokens` and both attributes in it. */
  #restart(): void {
    if (this.#isDue) return
    this.#isDue = true
    queueMicrotask(() => {
      this.#isDue = false
      this.#end?.()
      this.#end = this.isConnected ? this.#start() : undefined
    })
  }

  #start(): (() => void) | undefined {
    const auctionId = this.getAttribute('auction') ?? ''
    const houseUrl = (this.getAttribute('house') ?? ownHouse).replace(/\/+$/, '')
    if (!isId(auctionId) || !URL.canParse(houseUrl)) {
      this.#root.replaceChildren(
        h('p', { class: 'message', role: 'alert' }, 'This page names no auction here.'),
      )
      return undefined
    }
    let leave = (): void => undefined
    const endUse = houses.use(houseUrl, (house) => {
      leave()
      const view = lotView({ app: this.#appOf(house), auctionId: auctionId as AuctionId, houseUrl })
      leave = view.leave
      this.#root.replaceChildren(view.element, this.#said)
    })
    return () => {
      endUse()
      leave()
      this.#root.replaceChildren()
    }
  }

  #appOf(house: Connected): LotApp {
    return {
      ...house,
      say: (text, tone) => this.#say(text, tone),
      ask: (question, deed) => askTwice(question, deed, this.#root),
      // The house was restored: its history is another one.
      go: () => this.#restart(),
    }
  }

  #say(text: string, tone: Tone): void {
    const line = h('span', {}, icon(tone === 'bad' ? 'alert' : 'check'), text)
    this.#said.dataset['tone'] = tone
    this.#said.replaceChildren(line)
    window.setTimeout(() => line.remove(), saidMs)
  }

  /** A page that signs its readers in itself hears `martillo-sign-in`, and prevents that the house's page opens. */
  #pressed(event: Event): void {
    const link = event.target instanceof Element ? event.target.closest('a[href$="#/account"]') : null
    if (link === null) return
    const wish = new CustomEvent('martillo-sign-in', { bubbles: true, cancelable: true, composed: true })
    if (!this.dispatchEvent(wish)) event.preventDefault()
  }
}

customElements.define('martillo-auction', MartilloAuction)
