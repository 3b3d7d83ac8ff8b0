/** The "More" menu of a page or a row. It drops down on a wide screen, and rises from the bottom of a phone. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { t } from '../base/text.ts'
import './menu.css'

interface MenuProps {
  /** Names the menu's record, for screen readers and at the top of the menu on a phone. */
  readonly about?: string
  /** Buttons that stand beside the menu on a wide screen, and in it on a phone. */
  readonly beside?: ComponentChildren
  /** Buttons and links that are always in the menu. */
  readonly children?: ComponentChildren
}

/** The items stay mounted while the menu is closed, so a button may render its own dialog beside itself. */
export function Menu({ about, beside, children }: MenuProps): JSX.Element {
  const root = useRef<HTMLDivElement>(null)
  const toggle = useRef<HTMLButtonElement>(null)
  const isOpen = useSignal(false)

  function close(): void {
    isOpen.value = false
    // A dialog that the item opens gives the focus back to this button.
    toggle.current?.focus()
  }

  function onKeyDown(event: KeyboardEvent): void {
    if (!['Escape', 'ArrowDown', 'ArrowUp'].includes(event.key)) return
    // A dialog around the menu would close on Escape too.
    event.preventDefault()
    event.stopPropagation()
    if (event.key === 'Escape') {
      close()
      return
    }

    const items = [...(root.current?.querySelectorAll<HTMLElement>('.menu-sheet :is(a, button)') ?? [])]
    const at = items.indexOf(document.activeElement as HTMLElement)
    items.at(event.key === 'ArrowDown' ? (at + 1) % items.length : Math.max(at, 0) - 1)?.focus()
  }

  function onClick({ target }: MouseEvent): void {
    if (!toggle.current?.contains(target as Node)) close()
  }

  function onFocus({ target }: FocusEvent): void {
    // Safari gives the focus to an ancestor when a button is pressed.
    const isAround = (target as Node).contains(root.current)
    if (!isAround && !root.current?.contains(target as Node)) isOpen.value = false
  }

  useLayoutEffect(() => {
    if (!isOpen.value) return
    document.addEventListener('keydown', onKeyDown, true)
    document.addEventListener('click', onClick, true)
    document.addEventListener('focusin', onFocus)
    return () => {
      document.removeEventListener('keydown', onKeyDown, true)
      document.removeEventListener('click', onClick, true)
      document.removeEventListener('focusin', onFocus)
    }
  }, [isOpen.value])

  return (
    <div class={isOpen.value ? 'menu is-open' : 'menu'} ref={root}>
      <button
        type="button"
        class="button menu-toggle"
        aria-label={about === undefined ? t`More actions` : t`More actions for ${about}`}
        aria-expanded={isOpen.value}
        ref={toggle}
        onClick={() => {
          isOpen.value = !isOpen.value
        }}
      >
        <span>{t`More`}</span>
        <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
          <path d="M5 12h.01M12 12h.01M19 12h.01" />
        </svg>
      </button>
      <div class="menu-backdrop" />
      <div class="menu-sheet">
        {isOpen.value && about !== undefined && <p class="menu-about">{about}</p>}
        <div class="menu-beside">{beside}</div>
        <div class="menu-list">{children}</div>
      </div>
    </div>
  )
}
