/**
 * The pictures of a lot, as addresses that a page can load.
 *
 * Invariant: a picture that does not load leaves no hole.
 * Source: docs/reference/protocol.md, "What a lot is".
 */
import { detailsOf, thumbnailOf } from '../../../protocol/lot-details.ts'
import { h } from '../base/dom.ts'

/** Pictures of the house are found from its page, also where that is behind a path prefix. */
export const pictureAddress = (url: string): string => (url.startsWith('/') ? `.${url}` : url)

/** The first picture of a lot, for lists: what it shows, the title says. `undefined`: there is none. */
export function smallPicture(item: unknown, className: string): HTMLElement | undefined {
  const image = detailsOf(item).images?.[0]
  if (image === undefined) return undefined
  const src = pictureAddress(thumbnailOf(image))
  const picture = h('img', { class: className, src, alt: '', loading: 'lazy', decoding: 'async' })
  picture.addEventListener('error', () => picture.remove())
  return picture
}
