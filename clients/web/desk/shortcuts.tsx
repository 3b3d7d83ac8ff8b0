/**
 * Passes the keyboard to the clerk's queue, and explains the keys. Keys in other fields and in dialogs are
 * left alone, and a key that is held down counts once.
 *
 * Source: WCAG 2.2, 2.1.4, which requires a way to switch off single-character shortcuts.
 */

import { useSignal, useSignalEffect } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { localStore } from '../base/storage.ts'
import { t } from '../base/text.ts'
import { Checkbox } from '../base/ui/form.tsx'
import { Permitted } from '../staff/permissions.tsx'
import { type Clerk, isClerkKey } from './clerk.ts'

const storageKey = 'martillo.desk.keys'

export const fieldIds = { entry: 'desk-entry', announcement: 'desk-announcement', lot: 'desk-go' } as const
const fieldOfKey: Readonly<Record<string, string>> = { m: fieldIds.announcement, g: fieldIds.lot }

/** Whether the tap guard holds the key's button for what it would do. That the button has moved is no matter to a key. */
const isGuarded = (key: string): boolean =>
  document.querySelector(`.desk-acts [aria-keyshortcuts="${key}"][data-held="subject"]`) !== null

function handleKey(event: KeyboardEvent, clerk: Clerk): void {
  if (event.ctrlKey || event.metaKey || event.altKey || !(event.target instanceof Element)) return
  const entry = document.getElementById(fieldIds.entry) as HTMLInputElement
  const key = event.key.length === 1 ? event.key.toLowerCase() : event.key
  if (event.target.closest('dialog')) return
  if (event.target !== entry && event.target.closest('input:not([type=checkbox]), textarea, select')) {
    if (key === 'Escape') entry.focus()
    return
  }
  // Enter still presses a button or follows a link that has the focus.
  if (key === 'Enter' && event.target.closest('a, button, summary')) return
  const field = fieldOfKey[key]
  if (field !== undefined) document.getElementById(field)?.focus()
  else if (isClerkKey(key)) {
    if (event.target === entry && entry.selectionStart !== entry.value.length && /^(\d|Backspace)$/.test(key))
      return
    entry.focus({ preventScroll: true })
    if (!event.repeat || key === 'Backspace') clerk.press(key, isGuarded(key))
  } else if (event.target !== entry || key.length > 1) return
  event.preventDefault()
}

export function Shortcuts({
  clerk,
  isLive,
}: {
  readonly clerk: Clerk
  readonly isLive: boolean
}): JSX.Element {
  const isOn = useSignal(localStore.getItem(storageKey) !== 'off')
  useSignalEffect(() => void localStore.setItem(storageKey, isOn.value ? 'on' : 'off'))
  useLayoutEffect(() => {
    const listener = (event: KeyboardEvent): void => void (isOn.value && handleKey(event, clerk))
    document.addEventListener('keydown', listener)
    return () => document.removeEventListener('keydown', listener)
  }, [clerk])
  return (
    <div class="desk-keys hint">
      <p>
        <Permitted to="bids.enter">
          {isLive
            ? t`Type a number first: 250 R bids 250, 250 A asks for it, and 214 H sells to paddle 214.`
            : t`Type a paddle number and press Enter to bid the asking bid. 250 R bids 250, and 250 A asks for it.`}{' '}
        </Permitted>
        {t`J and K move between lots, G goes to a lot, and M makes an announcement.`}{' '}
        {t`An announcement cannot be taken back.`}
      </p>
      <Checkbox label={t`Keyboard shortcuts`} checked={isOn} />
    </div>
  )
}
