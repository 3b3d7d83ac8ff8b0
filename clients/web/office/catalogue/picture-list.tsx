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
import { pictureTypes, uploadPicture } from '../picture-upload.ts'

const describePlace = (at: number, count: number): string => t`Picture ${at + 1} of ${count}`

interface PictureListProps {
  readonly images: Bound<readonly LotImage[]>
  /** The number of files that are still being uploaded. */
  readonly uploads: Bound<number>
}

/** `upload` adds the files that were chosen in `input`, or puts one in the place of `replaced`. */
function useUpload({ images, uploads }: PictureListProps) {
  const { http } = useApp()
  const errors = useSignal<readonly string[]>([])
  async function upload(input: HTMLInputElement, replaced?: LotImage): Promise<void> {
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
        const image = await uploadPicture(http, file)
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

  return { errors, upload }
}

export function PictureList({ images, uploads }: PictureListProps): JSX.Element {
  const { errors, upload } = useUpload({ images, uploads })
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
            <img src={pictureAddress(thumbnailOf(image))} alt={image.alt ?? describePlace(at, count)} />
            {moveButton(at, -1, t`Move picture ${at + 1} earlier`)}
            {moveButton(at, 1, t`Move picture ${at + 1} later`)}
            <label class="button button-small">
              {t`Replace`}
              <input
                type="file"
                class="visually-hidden"
                accept={pictureTypes}
                aria-label={t`Replace picture ${at + 1}`}
                onChange={(event) => void upload(event.currentTarget, image)}
              />
            </label>
            <button
              type="button"
              class="button button-small"
              aria-label={t`Remove picture ${at + 1}`}
              onClick={() => {
                images.value = images.value.filter((_, place) => place !== at)
              }}
            >{t`Remove`}</button>
          </li>
        ))}
      </ol>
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
            onChange={(event) => void upload(event.currentTarget)}
          />
        )}
      </Field>
      <p class={uploads.value > 0 ? 'hint' : 'visually-hidden'} role="status">
        {uploads.value > 0 ? t`Uploading pictures: ${uploads.value} left.` : status.value}
      </p>
      {errors.value.map((error) => (
        <p key={error} class="fault" role="alert">
          {error}
        </p>
      ))}
    </>
  )
}
