/** A lot's pictures: add, replace, remove, and reorder by dragging or with buttons. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { type LotImage, thumbnailOf } from '../../../../protocol/auctions/lot-details.ts'
import { imagesMax } from '../../../../protocol/limits.ts'
import { messageOf } from '../../base/errors.ts'
import { pictureAddress } from '../../base/picture-address.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Button } from '../../base/ui/button.tsx'
import { type Bound, Field } from '../../base/ui/form.tsx'
import { Icon } from '../../base/ui/icon.tsx'
import { pictureTypes, uploadPicture } from '../picture-upload.ts'
import { isUnsent } from './unsent/store.ts'

const describePlace = (at: number, count: number): string => t`Picture ${at + 1} of ${count}`

export const findPreview = (image: LotImage): string =>
  isUnsent(image) ? String(image.thumbnail) : pictureAddress(thumbnailOf(image))

interface PictureListProps {
  readonly images: Bound<readonly LotImage[]>
  /** The number of chosen files that are not in `images` yet. */
  readonly uploads: Bound<number>
  /** Default: the file is uploaded immediately. */
  readonly keep?: (file: File) => Promise<LotImage>
}

interface Pictures extends PictureListProps {
  readonly errors: readonly string[]
  /** Adds the files that were chosen in `input`, or puts one in the place of `replaced`. */
  add(input: HTMLInputElement, replaced?: LotImage): Promise<void>
  remove(at: number): void
}

export function usePictures({ images, uploads, keep }: PictureListProps): Pictures {
  const { http } = useApp()
  const errors = useSignal<readonly string[]>([])
  async function add(input: HTMLInputElement, replaced?: LotImage): Promise<void> {
    const files = [...(input.files ?? [])]
    input.value = ''
    errors.value = []
    if (replaced === undefined && images.value.length + uploads.value + files.length > imagesMax) {
      errors.value = [t`Choose at most ${imagesMax} pictures.`]
      return
    }
    uploads.value += files.length
    for (const file of files) {
      try {
        const image = await (keep?.(file) ?? uploadPicture(http, file))
        images.value =
          replaced === undefined
            ? [...images.value, image]
            : images.value.map((one) => (one === replaced ? image : one))
      } catch (error) {
        errors.value = [...errors.value, messageOf(error)]
      } finally {
        uploads.value -= 1
      }
    }
  }

  function remove(at: number): void {
    images.value = images.value.filter((_, place) => place !== at)
  }

  return { images, uploads, errors: errors.value, add, remove }
}

export function PictureOrder({ pictures }: { readonly pictures: Pictures }): JSX.Element {
  const { images } = pictures
  const status = useSignal('')
  const dragged = useRef<number | undefined>(undefined)
  const list = useRef<HTMLOListElement>(null)
  const count = images.value.length

  function move(from: number, to: number): boolean {
    const image = images.value[from]
    if (image === undefined || to < 0 || to >= count) return false
    const others = images.value.filter((_, at) => at !== from)
    images.value = [...others.slice(0, to), image, ...others.slice(to)]
    status.value = t`The picture is now number ${to + 1} of ${count}.`
    return true
  }

  const moveButton = (at: number, step: -1 | 1, label: string): JSX.Element => (
    <Button
      class="button button-small"
      data-step={step}
      aria-label={label}
      title={label}
      whyDisabled={
        at + step < 0 ? t`This is the first picture.` : at + step >= count && t`This is the last picture.`
      }
      onPress={() => {
        // The focus follows the picture, so that pressing again moves it further.
        if (move(at, at + step))
          list.current?.children[at + step]?.querySelector<HTMLElement>(`[data-step="${step}"]`)?.focus()
      }}
    >
      {step < 0 ? '←' : '→'}
    </Button>
  )

  return (
    <>
      <ol class="picture-list" ref={list} hidden={count === 0}>
        {images.value.map((image, at) => (
          <li
            key={at}
            draggable
            onDragStart={() => {
              dragged.current = at
            }}
            onDragEnd={() => {
              dragged.current = undefined
            }}
            onDragOver={(event) => event.preventDefault()}
            onDrop={(event) => {
              event.preventDefault()
              if (dragged.current !== undefined) move(dragged.current, at)
            }}
          >
            <img src={findPreview(image)} alt={image.alt ?? describePlace(at, count)} />
            {moveButton(at, -1, t`Move picture ${at + 1} earlier`)}
            {moveButton(at, 1, t`Move picture ${at + 1} later`)}
            <label class="button button-small">
              {t`Replace`}
              <input
                type="file"
                class="visually-hidden"
                accept={pictureTypes}
                aria-label={t`Replace picture ${at + 1}`}
                onChange={(event) => void pictures.add(event.currentTarget, image)}
              />
            </label>
            <button
              type="button"
              class="button button-small"
              aria-label={t`Remove picture ${at + 1}`}
              onClick={() => pictures.remove(at)}
            >{t`Remove`}</button>
          </li>
        ))}
      </ol>
      <p class="visually-hidden" role="status">
        {status.value}
      </p>
    </>
  )
}

export function PictureList(props: PictureListProps): JSX.Element {
  const pictures = usePictures(props)
  return (
    <>
      <PictureOrder pictures={pictures} />
      <Field
        label={t`Add pictures`}
        name="images"
        hint={t`Lists show the first picture. Drag the pictures or use the arrows to change the order.`}
      >
        {(control) => (
          <input
            {...control}
            type="file"
            multiple
            accept={pictureTypes}
            onChange={(event) => void pictures.add(event.currentTarget)}
          />
        )}
      </Field>
      <Progress pictures={pictures} isShown />
    </>
  )
}

function Progress({
  pictures: { errors, uploads },
  isShown,
}: {
  readonly pictures: Pictures
  readonly isShown?: boolean
}): JSX.Element {
  return (
    <>
      <p class={isShown && uploads.value > 0 ? 'hint' : 'visually-hidden'} role="status">
        {uploads.value > 0 && t`Preparing pictures: ${uploads.value} left.`}
      </p>
      {errors.map((error) => (
        <p key={error} class="fault" role="alert">
          {error}
        </p>
      ))}
    </>
  )
}

/** The camera, the photo library and a lot's pictures, in one row whose height never changes. */
export function CameraRow({
  pictures,
  onChosen,
}: {
  readonly pictures: Pictures
  readonly onChosen: () => void
}): JSX.Element {
  const { images, uploads } = pictures
  const input = {
    name: 'images',
    class: 'visually-hidden',
    onChange({ currentTarget }: { readonly currentTarget: HTMLInputElement }): void {
      void pictures.add(currentTarget)
      onChosen()
    },
  }

  return (
    <>
      <div class="camera-row">
        <label>
          <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
            <path d="M3 8h4l2-3h6l2 3h4v11H3zM12 9.500a3.500 3.500 0 100 7 3.500 3.500 0 000-7z" />
          </svg>
          {t`Take a picture`}
          <input {...input} type="file" accept="image/*" capture="environment" />
        </label>
        <label>
          <Icon name="picture" />
          {t`Add pictures`}
          <input {...input} type="file" accept={pictureTypes} multiple />
        </label>
        {images.value.length + uploads.value > 0 && (
          <ul>
            {images.value.map((image, at) => (
              <li key={at}>
                <img src={findPreview(image)} alt="" />
                <button
                  type="button"
                  aria-label={t`Remove picture ${at + 1}`}
                  onClick={() => pictures.remove(at)}
                >
                  <Icon name="close" />
                </button>
              </li>
            ))}
            {uploads.value > 0 && <li aria-busy="true" />}
          </ul>
        )}
      </div>
      <Progress pictures={pictures} />
    </>
  )
}
