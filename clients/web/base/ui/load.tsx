import type { ComponentChildren } from 'preact'
import { t } from '../text.ts'
import { useLotApp } from './app-context.ts'

/** The result of `useLive` or `useSnapshot`. */
export interface Load<Data> {
  readonly data: Data | undefined
  readonly error: string | undefined
  retake?(): Promise<void>
}

interface LoadedProps<Data> {
  readonly from: Load<Data>
  readonly children: (data: Data) => ComponentChildren
}

export function Loaded<Data>({ from, children }: LoadedProps<Data>): ComponentChildren {
  const { live } = useLotApp()
  if (from.error !== undefined)
    return (
      <div class="actions">
        <p class="fault" role="alert">
          {from.error}
        </p>
        <button
          type="button"
          class="button"
          onClick={() => void (from.retake?.() ?? live.sync())}
        >{t`Try again`}</button>
      </div>
    )
  return from.data === undefined ? <p class="hint" aria-busy="true">{t`Loading…`}</p> : children(from.data)
}
