import { signal } from '@preact/signals'
import { pictureWidths } from '../../../protocol/http/picture-widths.ts'

/** The server that pictures come from. Until the session moves, it is relative to the page, which may be behind a path prefix. */
export const pictureBase = signal('.')

export const pictureAddress = (url: string, base = pictureBase.value): string =>
  url.startsWith('/') ? base + url : url

/** The `srcset` of an uploaded picture. A small one stops at 400 pixels, because a screen shows a dozen of them. */
export function listScaledCopies(url: string, isLarge = false, base = pictureBase.value): string | undefined {
  if (!url.startsWith('/pictures/uploads/')) return undefined
  return pictureWidths
    .filter((width) => isLarge || width <= 400)
    .map((width) => `${base}${url}?width=${width} ${width}w`)
    .join(', ')
}
