/** A finger that aims at a button and lands a moment later. It runs in the page, so that a busy machine cannot make it late. */
import type { AuctionId } from '../../protocol/ids.ts'
import type { Page } from './browser.ts'

interface Offer {
  readonly auctionId: AuctionId
  readonly amount: number
}

interface Aim {
  /** Which of the ready buttons, from the top. The last one stands in for any that is missing. */
  readonly row?: number
  /** How long after a change under it the finger lands. */
  readonly reactionMs?: number | undefined
  /** Without this, the finger also lands on a screen that has not changed, shortly after `tap`. */
  readonly awaitsChange?: boolean
}

interface Finger {
  /** The lot and the amount that the button showed. */
  readonly seen: Offer
  /** Resolves with the bids that the page sent for the tap, and the text of its toasts. */
  tap(): Promise<{ readonly bids: readonly Offer[]; readonly said: string }>
}

const script = `async (selector, { row = 0, reactionMs = 200, awaitsChange }) => {
  const frame = () => new Promise(requestAnimationFrame)
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
  const findReady = () => [...document.querySelectorAll(selector + '[aria-disabled=false]')]
  while (findReady().length === 0) await frame()
  const button = findReady()[row] ?? findReady().at(-1)
  button.scrollIntoView({ block: 'nearest', behavior: 'instant' })
  const { x, y, width, height } = button.getBoundingClientRect()
  const point = { clientX: x + width / 2, clientY: y + height / 2, bubbles: true, cancelable: true, detail: 1 }
  const readAmount = () => Math.round(100 * button.textContent.match(/[$]([\\d,.]+)/)[1].replaceAll(',', ''))
  const link = button.closest('li, .notice')?.querySelector('a') ?? location
  const seen = { auctionId: decodeURIComponent(link.hash.split('/').at(-1)), amount: readAmount() }

  let dueAtMs = Infinity
  const isInPlace = () => button.isConnected && Math.abs(button.getBoundingClientRect().y - y) < 5
  async function land() {
    while (readAmount() === seen.amount && (awaitsChange || (isInPlace() && performance.now() < dueAtMs))) await frame()
    await sleep(reactionMs)

    const bids = []
    const { send } = WebSocket.prototype
    WebSocket.prototype.send = function (text) {
      const { type, auctionId, amount } = JSON.parse(text)
      if (type === 'place_bid') bids.push({ auctionId, amount })
      send.call(this, text)
    }
    const target = document.elementFromPoint(point.clientX, point.clientY)
    // A link would only leave the page.
    if (!target.closest('a'))
      for (const type of ['pointerdown', 'click']) target.dispatchEvent(new PointerEvent(type, point))
    await frame()
    WebSocket.prototype.send = send
    return { bids, said: document.getElementById('toasts').textContent }
  }

  const landing = land()
  window.finishTap = () => {
    dueAtMs = performance.now() + 600
    return landing
  }
  return seen
}`

export async function aimAt(page: Page, selector: string, aim: Aim): Promise<Finger> {
  const seen = await page.evaluate<Offer>(`(${script})(...${JSON.stringify([selector, aim])})`)
  return { seen, tap: () => page.evaluate('finishTap()') }
}
