/**
 * `<martillo-auction auction="ID">`: a custom element that embeds an auction in any page.
 *
 * The server serves it as one file, /martillo-auction.js. The element connects to the server that the script
 * came from, or to the URL in its `house` attribute. The host page identifies its reader through
 * `MartilloAuction.tokens`, and bidding needs a token. The element reads and changes nothing else in the host
 * page.
 * Source: docs/guides/marketplace.md; docs/internals/spec.md CLIENT27.
 */

import '../base/old-browsers.ts'
import '../base/ui/translation.ts'
import { signal } from '@preact/signals'
import { render } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import { isId } from '../../../protocol/ids.ts'
import type { Connected, LotApp, Tone } from '../base/app.ts'
import { keepZeroFraction } from '../base/money-text.ts'
import { houseUrlOf } from '../base/route.ts'
import { askTwice } from '../base/ui/confirm.tsx'
import { EmbeddedLot, type Said } from './embedded-lot.tsx'
import { SharedHouses, type TokenSource } from './house.ts'
import { addStyles } from './styles.ts'

const ownHouse = houseUrlOf(import.meta.url)
const houses = new SharedHouses()
const saidMs = 8_000

export class MartilloAuction extends HTMLElement {
  static readonly observedAttributes = ['auction', 'house']

  /**
   * Sets the function that returns the reader's token, or `undefined` for an anonymous visitor. It is called
   * before the first connection, and with `true` when the server refuses the current token.
   */
  static set tokens(tokens: TokenSource | undefined) {
    houses.setTokens(tokens)
  }

  readonly #root = this.attachShadow({ mode: 'open' })
  readonly #said = signal<Said | undefined>(undefined)
  #end: (() => void) | undefined
  #isDue = false

  constructor() {
    super()
    // Preact's first render removes the nodes that it finds, so it must come before the styles.
    render(null, this.#root)
    addStyles(this.#root)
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

  /** Restarts once for a batch of changes, because a page may set `tokens` and both attributes together. */
  #restart(): void {
    if (this.#isDue) return
    this.#isDue = true
    queueMicrotask(() => {
      this.#isDue = false
      this.#end?.()
      this.#end = this.isConnected ? this.#start() : undefined
    })
  }

  #start(): () => void {
    const auctionId = this.getAttribute('auction') ?? ''
    const houseUrl = (this.getAttribute('house') ?? ownHouse).replace(/\/+$/, '')
    if (!isId(auctionId) || !URL.canParse(houseUrl)) {
      render(
        <p class="message" role="alert">
          This page names no auction here.
        </p>,
        this.#root,
      )
      return () => render(null, this.#root)
    }
    const endUse = houses.use(houseUrl, (house) => {
      // Nothing of the previous reader may stay.
      render(null, this.#root)
      const lot = { app: this.#appOf(house), auctionId: auctionId as AuctionId, houseUrl, said: this.#said }
      render(<EmbeddedLot {...lot} />, this.#root)
    })
    return () => {
      endUse()
      render(null, this.#root)
    }
  }

  #appOf(house: Connected): LotApp {
    return {
      ...house,
      say: (text, tone) => this.#say(text, tone),
      ask: (question, deed) => askTwice(question, deed, this.#root),
      // Called after the deployment was restored from a backup, which changes its history.
      go: () => this.#restart(),
    }
  }

  #say(text: string, tone: Tone): void {
    const said = { text, tone }
    this.#said.value = said
    window.setTimeout(() => {
      if (this.#said.value === said) this.#said.value = undefined
    }, saidMs)
  }

  /**
   * A host page with its own sign-in can cancel the `martillo-sign-in` event to stop Martillo's account page
   * from opening.
   */
  #pressed(event: Event): void {
    const link = event.target instanceof Element ? event.target.closest('a[href$="#/account"]') : null
    if (link === null) return
    const wish = new CustomEvent('martillo-sign-in', { bubbles: true, cancelable: true, composed: true })
    if (!this.dispatchEvent(wish)) event.preventDefault()
  }
}

keepZeroFraction(false)
customElements.define('martillo-auction', MartilloAuction)
