/** A modal dialog, open while it is rendered. For a yes-or-no question, use `app.ask`. */
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { t } from '../text.ts'

interface DialogProps {
  readonly title: string
  /** Called after Escape or the close button. The caller then stops rendering the dialog. */
  readonly onClose: () => void
  /** Asked before `onClose`. If it resolves with false, the dialog stays open. */
  readonly mayClose?: () => Promise<boolean>
  readonly children: ComponentChildren
}

export function Dialog({ title, onClose, mayClose, children }: DialogProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => {
    const opener = document.activeElement
    dialog.current?.showModal()
    // The browser scrolls to the first control, which in a long dialog is far below the title.
    if (dialog.current) dialog.current.scrollTop = 0
    return () => {
      // The browser returns the focus when a dialog is closed, but not when it is removed.
      if (opener instanceof HTMLElement) queueMicrotask(() => opener.focus())
    }
  }, [])
  function close(): void {
    if (mayClose === undefined) {
      onClose()
      return
    }
    // A browser does not always let a page cancel Escape, so the dialog is opened again.
    if (dialog.current?.open === false) dialog.current.showModal()
    void mayClose().then((isAllowed) => isAllowed && onClose())
  }
  return (
    <dialog class="dialog dialog-panel" aria-label={title} ref={dialog} onClose={close}>
      <div class="stack">
        <h2>{title}</h2>
        {children}
        <button type="button" class="button button-quiet" onClick={close}>{t`Close`}</button>
      </div>
    </dialog>
  )
}
