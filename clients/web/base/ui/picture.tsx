/** A picture that keeps its place while it loads, and a placeholder if there is none or it fails to load. */
import type { JSX } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { detailsOf, type LotImage, thumbnailOf } from '../../../../protocol/auctions/lot-details.ts'
import { listScaledCopies, pictureAddress, pictureBase } from '../picture-address.ts'
import { Icon } from './icon.tsx'

export { pictureAddress }

interface PictureProps {
  /** A lot's `item`, whose first picture is shown. */
  readonly item?: unknown
  /** The picture to show instead of the item's first. */
  readonly image?: LotImage | undefined
  /** Shows the full picture and loads it at once. The default is a thumbnail that loads near the screen. */
  readonly large?: boolean
  /** Default: none, because a title beside the picture describes it. */
  readonly alt?: string
  readonly class?: string
}

/** It fills its container's width. CSS sets its shape with `--picture-ratio`, by default 4 / 3. */
export function Picture({
  item,
  image,
  large = false,
  alt = '',
  class: more = '',
}: PictureProps): JSX.Element {
  const [failed, setFailed] = useState('')
  const shown = image ?? detailsOf(item).images?.[0]
  // A picture that has loaded stays when the session moves, or a whole crowd would fetch its pictures again.
  const loaded = useRef<{ readonly url: string | undefined; readonly base: string }>(undefined)
  const base = loaded.current && loaded.current.url === shown?.url ? loaded.current.base : pictureBase.value
  const src = shown && pictureAddress(large ? shown.url : thumbnailOf(shown), base)
  if (src === undefined || src === failed)
    return (
      <span class={`picture picture-missing ${more}`}>
        <Icon name="gavel" />
      </span>
    )
  return (
    <img
      class={`picture ${more}`}
      loading={large ? 'eager' : 'lazy'}
      fetchpriority={large ? 'high' : 'auto'}
      decoding="async"
      sizes={large ? '(max-width: 800px) 100vw, 800px' : '(max-width: 600px) 50vw, 300px'}
      srcset={shown && listScaledCopies(shown.url, large, base)}
      src={src}
      alt={alt}
      onLoad={() => {
        loaded.current = { url: shown?.url, base }
      }}
      onError={() => {
        loaded.current = undefined
        setFailed(src)
      }}
    />
  )
}
