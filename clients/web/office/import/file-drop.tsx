/** A file field that also takes files dropped on the box around it. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { t } from '../../base/text.ts'
import { Field } from '../../base/ui/form.tsx'

interface FileDropProps {
  readonly label: string
  readonly name: string
  readonly hint: string
  readonly accept: string
  readonly multiple?: boolean
  /** The text of the button. */
  readonly choose: string
  readonly onFiles: (files: readonly File[]) => void
  /** Says what has been chosen. */
  readonly children?: ComponentChildren
}

export function FileDrop({
  accept,
  multiple,
  choose,
  onFiles,
  children,
  ...field
}: FileDropProps): JSX.Element {
  const isOver = useSignal(false)
  function take(list: FileList | null | undefined): void {
    if (list && list.length > 0) onFiles([...list])
  }
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the input inside does the same for the keyboard.
    <div
      class="import-drop"
      data-over={isOver.value}
      onDragOver={(event) => {
        event.preventDefault()
        isOver.value = true
      }}
      onDragLeave={() => {
        isOver.value = false
      }}
      onDrop={(event) => {
        event.preventDefault()
        isOver.value = false
        take(event.dataTransfer?.files)
      }}
    >
      <Field {...field}>
        {(control) => (
          <div class="import-choose">
            <input
              {...control}
              type="file"
              accept={accept}
              multiple={multiple}
              onChange={({ currentTarget }) => {
                take(currentTarget.files)
                // Otherwise, choosing the same file after correcting it reports no change.
                currentTarget.value = ''
              }}
            />
            <span class="button" aria-hidden="true">
              {choose}
            </span>
            <span class="hint" aria-hidden="true">{t`or drop here`}</span>
          </div>
        )}
      </Field>
      {children}
    </div>
  )
}
