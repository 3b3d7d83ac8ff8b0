/** A lot's pictures: the first is large and the others are thumbnails. Each opens the gallery. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { t } from '../base/text.ts'
import { Picture, pictureAddress } from '../base/ui/picture.tsx'
import { useModule } from '../base/ui/use-module.ts'
import { seen } from './lot-description.ts'

export function Pictures({ item }: { readonly item: unknown }): JSX.Element {
  const { images = [] } = detailsOf(item)
  const opened = useSignal<number | undefined>(undefined)
  const gallery = useModule(opened.value !== undefined, () => import('./gallery.tsx'))
  return (
    <div class="lot-images">
      {images.length === 0 && <Picture />}
      {images.map((image, at) => (
        <a
          key={`${at} ${image.url}`}
          href={pictureAddress(image.url)}
          rel="noreferrer"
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
