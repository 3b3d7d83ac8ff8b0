/** Hands sentences to a screen reader. Those that arrive together become one message, so that none interrupts another. */
import { t } from '../base/text.ts'

const gatherMs = 400
const sentencesMax = 4
/** A reader who later comes across the live region must not find old news there. */
const keptMs = 10_000

let waiting: string[] = []

function flush(): void {
  const more = waiting.length - sentencesMax
  const text = [...waiting.slice(0, sentencesMax), ...(more > 0 ? [t`Other updates: ${more}.`] : [])].join(
    ' ',
  )
  waiting = []

  // Unlike a live region, `ariaNotify` is also heard while a dialog is open.
  const page = document as Document & { ariaNotify?: (text: string) => void }
  if (page.ariaNotify) {
    page.ariaNotify(text)
    return
  }

  const line = Object.assign(document.createElement('p'), { textContent: text })
  document.getElementById('speech')?.append(line)
  window.setTimeout(() => line.remove(), keptMs)
}

export function speak(sentence: string): void {
  if (waiting.push(sentence) === 1) window.setTimeout(flush, gatherMs)
}
