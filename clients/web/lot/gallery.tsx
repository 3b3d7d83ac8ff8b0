/** The pictures of a lot in a full-screen dialog, with zoom. Everything works by keyboard. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { LotImage } from '../../../protocol/auctions/lot-details.ts'
import { t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'
import { pictureAddress } from '../base/ui/picture.tsx'
import './gallery.css'

interface GalleryProps {
  readonly images: readonly LotImage[]
  readonly first: number
  readonly onClose: () => void
}

export function Gallery({ images, first, onClose }: GalleryProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null)
  const stage = useRef<HTMLElement>(null)
  const place = useSignal(first)
  /** While zoomed, the point that stayed in place, from 0 to 1. */
  const zoom = useSignal<readonly [x: number, y: number] | undefined>(undefined)
  useLayoutEffect(() => dialog.current?.showModal(), [])
  useLayoutEffect(() => {
    const box = stage.current
    const [x, y] = zoom.value ?? [0, 0]
    box?.scrollTo(x * (box.scrollWidth - box.clientWidth), y * (box.scrollHeight - box.clientHeight))
  }, [zoom.value])

  function toggleZoom(x: number, y: number): void {
    zoom.value = zoom.value === undefined ? [x, y] : undefined
  }
  function turn(step: number): void {
    place.value = (place.value + step + images.length) % images.length
    zoom.value = undefined
  }

  const at = place.value % images.length
  const { alt = '', url } = images[at] as LotImage
  const isZoomed = zoom.value !== undefined
  return (
    <dialog
      class="gallery"
      aria-label={t`Pictures`}
      ref={dialog}
      onClose={onClose}
      onKeyDown={({ key }) => {
        // While zoomed, the arrow keys pan.
        if (!isZoomed && (key === 'ArrowLeft' || key === 'ArrowRight')) turn(key === 'ArrowLeft' ? -1 : 1)
      }}
    >
      <section
        class={`gallery-stage ${isZoomed ? 'is-zoomed' : ''}`}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a zoomed picture scrolls, also by keyboard
        tabIndex={0}
        aria-label={t`Pictures`}
        ref={stage}
      >
        {/* biome-ignore lint/a11y/useKeyWithClickEvents: the Zoom button does the same by keyboard */}
        <img
          alt={alt}
          src={pictureAddress(url)}
          onClick={({ currentTarget: { width, height }, offsetX, offsetY }) =>
            toggleZoom(offsetX / width, offsetY / height)
          }
        />
      </section>
      <div class="gallery-bar">
        <span role="status">{t`Picture ${at + 1} of ${images.length}`}</span>
        {images.length > 1 && (
          <>
            <button type="button" class="button" aria-label={t`Previous picture`} onClick={() => turn(-1)}>
              <Icon name="back" />
            </button>
            <button type="button" class="button" aria-label={t`Next picture`} onClick={() => turn(1)}>
              <Icon name="next" />
            </button>
          </>
        )}
        <button type="button" class="button" aria-pressed={isZoomed} onClick={() => toggleZoom(0.5, 0.5)}>
          {t`Zoom`}
        </button>
        <button type="button" class="button" autofocus onClick={() => dialog.current?.close()}>
          {t`Close`}
        </button>
      </div>
    </dialog>
  )
}
