/** Keeps an organisation's colour readable in e-mail and on paper. */

const weights = [0.2126, 0.7152, 0.0722]
/** At this relative luminance, the contrast with white is 4.5 to 1 (WCAG 2, level AA). */
const luminanceMax = 1.05 / 4.5 - 0.05

const linearise = (share: number): number =>
  share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4

/** Darkens `#rrggbb` until it can be read on white, and white can be read on it. */
export function darkenForText(colour: string): string {
  let channels = [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16))
  while (channels.reduce((sum, one, at) => sum + linearise(one / 255) * (weights[at] ?? 0), 0) > luminanceMax)
    channels = channels.map((one) => Math.floor(one * 0.95))
  return `#${channels.map((one) => one.toString(16).padStart(2, '0')).join('')}`
}
