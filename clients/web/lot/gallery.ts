/**
 * The pictures of a lot in a full-screen dialog, with zoom.
 *
 * Invariant: everything works by keyboard, and the dialog goes away with its page.
 */
import type { LotImage } from '../../../protocol/lot-details.ts'
import { button, h, setText } from '../base/dom.ts'
import { pictureAddress } from './lot-picture.ts'
import '../style/gallery.css'
import { t } from '../base/text.ts'

export function openGallery(images: readonly LotImage[], first: number, opener: HTMLElement): void {
  let at = first
  const picture = h('img')
  const stage = h(
    'div',
    { class: 'gallery-stage', tabindex: 0, role: 'group', 'aria-label': t`Pictures` },
    picture,
  )
  const place = h('span', { role: 'status' })
  const zoomer = button(t`Zoom`, () => zoom(!isZoomed()))
  const hidden = images.length < 2
  const bar = h(
    'div',
    { class: 'gallery-bar' },
    place,
    button('‹', () => turn(-1), { 'aria-label': t`Previous picture`, hidden }),
    button('›', () => turn(1), { 'aria-label': t`Next picture`, hidden }),
    zoomer,
    button(t`Close`, () => dialog.close(), { autofocus: true }),
  )
  const dialog = h('dialog', { class: 'gallery', 'aria-label': t`Pictures` }, stage, bar)
  const isZoomed = (): boolean => stage.classList.contains('is-zoomed')

  /** `x` and `y`, from 0 to 1: the point that stays in place. */
  function zoom(isOn: boolean, x = 0.5, y = 0.5): void {
    zoomer.ariaPressed = String(stage.classList.toggle('is-zoomed', isOn))
    stage.scrollTo(x * (stage.scrollWidth - stage.clientWidth), y * (stage.scrollHeight - stage.clientHeight))
  }

  function turn(step: number): void {
    at = (at + step + images.length) % images.length
    const { alt = '', url } = images[at] as LotImage
    Object.assign(picture, { alt, src: pictureAddress(url) })
    setText(place, t`Picture ${at + 1} of ${images.length}`)
    zoom(false)
  }

  picture.addEventListener('click', ({ offsetX, offsetY }) =>
    zoom(!isZoomed(), offsetX / picture.width, offsetY / picture.height),
  )
  dialog.addEventListener('keydown', ({ key }) => {
    // While zoomed, the arrow keys pan.
    if (!isZoomed() && (key === 'ArrowLeft' || key === 'ArrowRight')) turn(key === 'ArrowLeft' ? -1 : 1)
  })
  dialog.addEventListener('close', () => dialog.remove())
  opener.closest('.page')?.append(dialog)
  turn(0)
  if (dialog.isConnected) dialog.showModal()
}
