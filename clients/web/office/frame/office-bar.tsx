/**
 * The office's navigation. A wide screen shows its links. A phone shows one row in place of the masthead: the way
 * back, a button that opens all the links, and the search.
 */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { nameOf } from '../../base/identity.ts'
import { hashOf, type Route } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Icon } from '../../base/ui/icon.tsx'
import { OfficeSearch } from '../search/office-search.tsx'
import { type Tab, TabLinks } from './tabs.tsx'

/** A group without a label has no heading. */
export type TabGroup = readonly [label: string, tabs: readonly Tab[]]

export const publicSite: Route = { page: 'home' }

interface OfficeBarProps {
  /** Says where the reader is. */
  readonly name: string
  readonly back: Route
  /** The links in a phone's menu. */
  readonly groups: readonly TabGroup[]
  /** The links on a wide screen. */
  readonly children: ComponentChildren
}

function nameWayBack(route: Route): string {
  if (route.page === 'home') return t`Public site`
  return hashOf(route) === hashOf({ page: 'office' }) ? t`Office` : t`Back`
}

export function OfficeBar({ name, back, groups, children }: OfficeBarProps): JSX.Element {
  const isOpen = useSignal(false)
  const showMenu = (isShown: boolean) => (): void => {
    isOpen.value = isShown
  }
  return (
    <div class="office-bar">
      <a class="office-back" href={hashOf(back)} aria-label={nameWayBack(back)}>
        <Icon name={back.page === 'home' ? 'grid' : 'back'} />
      </a>
      <button
        type="button"
        class="office-switch"
        aria-label={t`Menu: ${name}`}
        aria-haspopup="dialog"
        onClick={showMenu(true)}
      >
        <span>{name}</span>
        <Icon name="next" />
      </button>
      {children}
      <Finder />
      {isOpen.value && <PhoneMenu groups={groups} onClose={showMenu(false)} />}
    </div>
  )
}

function PhoneMenu({ groups, onClose }: Pick<OfficeBarProps, 'groups'> & { onClose(): void }): JSX.Element {
  const { identity } = useApp()
  const ways: readonly Tab[] = [
    { label: t`Public site`, to: publicSite, isCurrent: false },
    { label: (identity && nameOf(identity)) ?? t`Account`, to: { page: 'account' }, isCurrent: false },
  ]
  return (
    <Dialog title={t`Menu`} onClose={onClose}>
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: Enter on a link is a click too */}
      <nav
        class="office-pages"
        aria-label={t`Menu`}
        // A link to the present page, or one that unsaved changes hold back, leaves this page mounted.
        onClick={({ target }) => target instanceof HTMLAnchorElement && onClose()}
      >
        {[...groups, ['', ways] as const].map(
          ([label, tabs]) =>
            tabs[0] && (
              <div key={tabs[0].label}>
                {label !== '' && <h3>{label}</h3>}
                <TabLinks tabs={tabs} />
              </div>
            ),
        )}
      </nav>
    </Dialog>
  )
}

/** The office's search. On a phone, and on a page with a search box of its own, it is an icon until it is opened. */
function Finder(): JSX.Element {
  const root = useRef<HTMLDivElement>(null)
  const opener = useRef<HTMLButtonElement>(null)
  // A phone raises its keyboard only if the box is shown and focused within the tap, which is before the next render.
  const showBox = (isShown: boolean): unknown => root.current?.classList.toggle('is-open', isShown)

  function open(): void {
    showBox(true)
    root.current?.querySelector('input')?.focus()
  }

  function close(): void {
    showBox(false)
    opener.current?.focus()
  }

  return (
    <div
      class="office-finder"
      ref={root}
      onFocusOut={({ relatedTarget }) =>
        root.current?.contains(relatedTarget as Node | null) || showBox(false)
      }
      onKeyDownCapture={({ key, target }) => {
        // The first Escape clears the box.
        if (key === 'Escape' && (target as HTMLInputElement).value === '') close()
      }}
    >
      <button type="button" class="office-finder-open" ref={opener} onClick={open}>
        <Icon name="search" />
        <span class="visually-hidden">{t`Open the search`}</span>
      </button>
      <OfficeSearch />
      <button type="button" class="office-finder-close" onClick={close}>
        <Icon name="close" />
        <span class="visually-hidden">{t`Close the search`}</span>
      </button>
    </div>
  )
}
