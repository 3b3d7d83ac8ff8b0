/** Shows the chosen photos, before they are uploaded, with the lots that they belong to. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { Comparison } from '../../../spreadsheets/catalogue/compare-lots.ts'
import { readItem } from '../../../spreadsheets/catalogue/lots.ts'
import type { Photo } from '../../../spreadsheets/catalogue/photos.ts'
import { t } from '../../base/text.ts'
import { Name } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'

export interface NamedPhoto extends Photo {
  readonly file: File
}

/** The preview matches photos by name alone, so that a change of the mapping does not read every file again. */
export const withoutContent = (file: File): NamedPhoto => ({
  file,
  name: file.name,
  arrayBuffer: () => Promise.resolve(new ArrayBuffer(0)),
})

export function PhotoMatches({ lots }: Comparison<NamedPhoto>): JSX.Element {
  const matched = lots.filter(({ photos }) => photos.length > 0)
  const without = lots.filter(({ terms }) => readItem(terms.item)['images'] === undefined)
  return (
    <section class="stack" aria-label={t`Matched pictures`}>
      <h3>{t`Matched pictures`}</h3>
      <details open={matched.length <= 10}>
        <summary>{t`Lots with matching pictures: ${matched.length}. Lots without a picture: ${without.length}.`}</summary>
        <Table
          rows={matched}
          keyOf={({ lot }) => lot}
          empty={t`No picture matches a lot.`}
          columns={[
            [t`Lot`, ({ lot }) => lot],
            [t`Title`, ({ terms }) => <Name name={terms.title} />],
            [t`Files`, ({ photos }) => <Name name={photos.map(({ name }) => name).join(', ')} />],
            [
              t`Pictures`,
              ({ photos }) => (
                <div class="import-photos">
                  {photos.map(({ file }) => (
                    <LocalPhoto key={file.name} file={file} width={96} />
                  ))}
                </div>
              ),
            ],
          ]}
        />
      </details>
    </section>
  )
}

/** Photos are decoded one at a time and only when they come into view, because each can take 100 MB. */
let queue: Promise<unknown> = Promise.resolve()

/** Draws on a canvas that is `width` pixels wide, because the Content-Security-Policy forbids `blob:` images. */
export function LocalPhoto({ file, width }: { readonly file: File; readonly width: number }): JSX.Element {
  const canvas = useRef<HTMLCanvasElement>(null)
  const unreadable = useSignal<File | undefined>(undefined)
  useEffect(() => {
    let isShown = true
    async function draw(): Promise<void> {
      if (!isShown) return
      const bitmap = await createImageBitmap(file, { resizeWidth: width, resizeQuality: 'medium' })
      if (isShown && canvas.current !== null) {
        Object.assign(canvas.current, { width: bitmap.width, height: bitmap.height })
        canvas.current.getContext('2d')?.drawImage(bitmap, 0, 0)
      }
      bitmap.close()
    }
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return
      observer.disconnect()
      queue = queue.then(draw).catch(() => {
        unreadable.value = file
      })
    })
    if (canvas.current !== null) observer.observe(canvas.current)
    return () => {
      observer.disconnect()
      isShown = false
    }
  }, [file])
  if (unreadable.value === file)
    return <span class="fault">{t`${file.name} is not a readable picture.`}</span>
  return <canvas ref={canvas} class="import-photo" role="img" aria-label={file.name} title={file.name} />
}
