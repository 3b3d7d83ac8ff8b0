/** A row of links, of which one is the current page. */
import type { JSX } from 'preact'
import { hashOf, type Route } from '../../base/route.ts'
import './frame.css'

export interface Tab {
  readonly label: string
  readonly to: Route
  readonly isCurrent: boolean
}

export function TabLinks({ tabs }: { readonly tabs: readonly Tab[] }): JSX.Element {
  return (
    <>
      {tabs.map(({ isCurrent, label, to }) => (
        <a key={label} href={hashOf(to)} aria-current={isCurrent ? 'page' : undefined}>
          {label}
        </a>
      ))}
    </>
  )
}

/** The views of one page. A single view needs no links. */
export function Views({
  label,
  tabs,
}: {
  readonly label: string
  readonly tabs: readonly Tab[]
}): JSX.Element | false {
  return (
    tabs.length > 1 && (
      <nav class="office-views" aria-label={label}>
        <TabLinks tabs={tabs} />
      </nav>
    )
  )
}
