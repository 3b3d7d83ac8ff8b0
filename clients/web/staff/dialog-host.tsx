/**
 * Shows one dialog at a time, on behalf of buttons that live data can remove, such as those in a row.
 *
 * A dialog keeps the values with which it was opened, and stays until its user closes it or leaves the page.
 */

import { type Signal, useSignal } from '@preact/signals'
import { type ComponentChildren, createContext, type JSX } from 'preact'
import { useContext, useLayoutEffect } from 'preact/hooks'
import { sentenceFor } from '../base/app.ts'
import { declineQuestions } from '../base/ui/confirm.tsx'
import { SalePermissions } from './permissions.tsx'

const ShownDialog = createContext<Signal<JSX.Element | undefined> | undefined>(undefined)

export function DialogHost({ children }: { readonly children: ComponentChildren }): JSX.Element {
  const shown = useSignal<JSX.Element | undefined>(undefined)
  useLayoutEffect(() => declineQuestions, [])
  return (
    <ShownDialog.Provider value={shown}>
      {children}
      {shown.value}
    </ShownDialog.Provider>
  )
}

/** The returned function opens the dialog that `render` returns. It needs a `DialogHost` around the caller. */
export function useOpenDialog(): (render: (close: () => void) => JSX.Element) => Promise<void> {
  const shown = useContext(ShownDialog)
  const permissions = useContext(SalePermissions)
  if (shown === undefined) throw new Error('this page has no DialogHost')

  return async (render) => {
    const close = (): void => {
      if (shown.value === dialog) shown.value = undefined
    }
    const dialog = (
      <SalePermissions.Provider key={close} value={permissions}>
        {render(close)}
      </SalePermissions.Provider>
    )
    // A second tap, made while the first snapshot was loading, opens nothing.
    shown.value ??= dialog
  }
}

export interface SnapshotControls {
  /** Call after a refusal, so that the next attempt uses what is stored now. If the read fails, the snapshot stays. */
  readonly retake: () => Promise<void>
  readonly onClose: () => void
}

type RenderSnapshot<Data> = (data: Data, controls: SnapshotControls) => JSX.Element

/** Like `useOpenDialog`, for a form that sends the version or balance that its user saw. It opens once `load` has read them. */
export function useSnapshotDialog<Data>(
  load: () => Promise<Data>,
): (render: RenderSnapshot<Data>) => Promise<void> {
  const open = useOpenDialog()
  return async (render) => {
    const first = await load()
    await open((close) => <SnapshotDialog first={first} load={load} render={render} onClose={close} />)
  }
}

interface SnapshotDialogProps<Data> {
  readonly first: Data
  readonly load: () => Promise<Data>
  readonly render: RenderSnapshot<Data>
  readonly onClose: () => void
}

function SnapshotDialog<Data>({ first, load, render, onClose }: SnapshotDialogProps<Data>): JSX.Element {
  const data = useSignal(first)

  async function retake(): Promise<void> {
    try {
      data.value = await load()
    } catch (error) {
      // The form shows the outcome of its own request. `sentenceFor` rethrows programming errors.
      sentenceFor(error)
    }
  }

  return render(data.value, { retake, onClose })
}
