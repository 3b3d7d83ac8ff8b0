/** A modal dialog, open while it is rendered. For a yes-or-no question, use `app.ask`. */
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { t } from '../text.ts'

interface DialogProps {
  readonly title: string
  /** Called after Escape or the close button. The caller then stops rendering the dialog. */
  readonly onClose: () => void
  readonly children: ComponentChildren
}

export function Dialog({ title, onClose, children }: DialogProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => {
    const opener = document.activeElement
    dialog.current?.showModal()
    return () => {
      // The browser returns the focus when a dialog is closed, but not when it is removed.
      if (opener instanceof HTMLElement) queueMicrotask(() => opener.focus())
    }
  }, [])
  return (
    <dialog class="dialog dialog-panel" aria-label={title} ref={dialog} onClose={onClose}>
      <div class="stack">
        <h2>{title}</h2>
        {children}
        <button type="button" class="button button-quiet" onClick={onClose}>{t`Close`}</button>
      </div>
    </dialog>
  )
}
