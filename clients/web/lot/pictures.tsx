/** A lot's pictures: the first is large and the next few are thumbnails. Each opens the gallery, which has them all. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { t } from '../base/text.ts'
import { Picture, pictureAddress } from '../base/ui/picture.tsx'
import { useModule } from '../base/ui/use-module.ts'
import { seen } from './lot-description.ts'

/** The thumbnails fill one row of a phone, so that the title stays on its first screen. */
const picturesShown = 6

export function Pictures({ item }: { readonly item: unknown }): JSX.Element {
  const { images = [] } = detailsOf(item)
  const hidden = images.length - picturesShown
  const opened = useSignal<number | undefined>(undefined)
  const gallery = useModule(opened.value !== undefined, () => import('./gallery.tsx'))
  return (
    <div class="lot-images">
      {images.length === 0 && <Picture />}
      {images.slice(0, picturesShown).map((image, at) => (
        <a
          key={`${at} ${image.url}`}
          href={pictureAddress(image.url)}
          rel="noreferrer"
          data-more={at === picturesShown - 1 && hidden > 0 ? `+${hidden}` : undefined}
          aria-haspopup="dialog"
          aria-label={seen(image.alt ?? '') || t`Picture ${at + 1} of ${images.length}`}
          onClick={(event) => {
            if (event.ctrlKey || event.metaKey) return
            event.preventDefault()
            opened.value = at
          }}
        >
          <Picture image={image} large={at === 0} alt={seen(image.alt ?? '')} />
        </a>
      ))}
      {gallery && images.length > 0 && (
        <gallery.Gallery
          images={images}
          first={opened.value ?? 0}
          onClose={() => {
            opened.value = undefined
          }}
        />
      )}
    </div>
  )
}
