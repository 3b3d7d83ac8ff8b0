/** Short messages at the bottom of the screen. Pages show them with `app.say`. */
import { signal } from '@preact/signals'
import type { JSX } from 'preact'
import type { Tone } from '../base/app.ts'
import { Icon } from '../base/ui/icon.tsx'

const toastMs = 6_000
/** Toasts on the screen at once. The oldest makes room. */
const toastsMax = 3

const shown = signal<readonly { readonly id: string; readonly text: string; readonly tone: Tone }[]>([])
let count = 0

export const hasToast = (): boolean => shown.value.length > 0

/** Shows a message for a few seconds. It stays while the pointer is on it. */
export function toast(text: string, tone: Tone): void {
  const id = `toast-${++count}`
  shown.value = [...shown.peek(), { id, text, tone }].slice(-toastsMax)
  const leave = (): void => {
    if (document.getElementById(id)?.matches(':hover')) window.setTimeout(leave, toastMs)
    else shown.value = shown.value.filter((one) => one.id !== id)
  }
  window.setTimeout(leave, toastMs)
}

export function Toasts(): JSX.Element {
  return (
    <>
      {shown.value.map(({ id, text, tone }) => (
        <p key={id} id={id} class={`toast toast-${tone}`}>
          <Icon name={tone === 'bad' ? 'alert' : 'check'} />
          {text}
        </p>
      ))}
    </>
  )
}
