/** Imitates the ways in which guests change how a browser shows a page. The scripts run in the page. */
import type { Page } from './browser.ts'

const translator = `() => {
  function translate(root) {
    for (const element of root.querySelectorAll('*')) {
      if (element.shadowRoot) translate(element.shadowRoot)
      if (!element.translate || element.closest('font, script, style, noscript, textarea, option')) continue
      element.normalize()
      for (const node of [...element.childNodes]) {
        if (!(node instanceof Text) || node.data.trim() === '') continue
        const font = document.createElement('font')
        font.textContent = node.data.replaceAll('$', 'dollars ')
        node.replaceWith(font)
      }
    }
  }
  translate(document.body)
  setInterval(() => translate(document.body), 100)
}`

/** Like Chrome, merges text nodes and replaces them with `font` elements. The one word that it knows is "$". */
export const translatePage = (page: Page): Promise<void> => page.evaluate(`(${translator})()`)

/** An argument for Chromium. A size that is set on an open page would not survive a screenshot. */
export const doubledText = '--blink-settings=defaultFontSize=32'

const layoutCheck = String.raw`() => {
  const faults = new Set()
  if (getComputedStyle(document.body).fontSize !== '32px') faults.add('the text is not enlarged')
  const { clientWidth, scrollWidth } = document.documentElement
  if (scrollWidth > clientWidth) faults.add('the page is wider than the screen')

  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
  while (texts.nextNode()) {
    const { currentNode: node } = texts
    const around = []
    for (let one = node.parentElement; one !== document.body; one = one.parentElement) around.push(one)
    if (!around[0]?.checkVisibility() || around[0].closest('.visually-hidden, .skip')) continue
    const frame = around.find((one) => getComputedStyle(one).overflowX !== 'visible')

    for (const { 0: word, index } of node.data.matchAll(/\$[\d,.]*\d|(?<=^| )[A-Za-z]{2,10}\b/g)) {
      const range = new Range()
      range.setStart(node, index)
      range.setEnd(node, index + word.length)
      const lines = new Set([...range.getClientRects()].map(({ y }) => Math.round(y)))
      const mayBeCut = frame && !word.startsWith('$') && !frame.closest('.notices, dialog')
      const edge = frame?.getBoundingClientRect().right ?? clientWidth
      if (word === 'dollars') faults.add('an amount is translated')
      if (lines.size > 1) faults.add(word + ' is split')
      if (!mayBeCut && range.getBoundingClientRect().right > edge + 1) faults.add(word + ' is cut off')
    }
  }

  for (const button of document.querySelectorAll('.lot-page .bid-button, .notices .notice-action')) {
    const { x, y, width, height } = button.getBoundingClientRect()
    const isInReach = button.contains(document.elementFromPoint(x + width / 2, y + height / 2))
    if (!isInReach && !document.querySelector('dialog[open]')) faults.add(button.textContent + ' is out of reach')
  }
  return [...faults]
}`

/** Lists the words and amounts that are split, cut off or wrongly translated, and the bid buttons that are covered. */
export const findReadingFaults = (page: Page): Promise<string[]> => page.evaluate(`(${layoutCheck})()`)

/** Collects the announcer's messages, in a browser that has only live regions. */
export async function listenToPage(page: Page): Promise<() => Promise<string>> {
  await page.evaluate(`{
    document.ariaNotify = undefined
    window.heard = []
    const hear = ({ addedNodes }) => heard.push(...[...addedNodes].map((node) => node.textContent))
    new MutationObserver((changes) => changes.forEach(hear))
      .observe(document.querySelector('#speech[aria-live]'), { childList: true })
  }`)
  return () => page.evaluate("heard.join(' ')")
}
