/** Puts the office's menu above the reports, the audit trail and the logs. An auditor who has no office sees only the page. */
import type { JSX } from 'preact'
import { usesOffice } from '../../base/identity.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { OfficeMenu, type RecordsPageName } from './office-menu.tsx'

export function RecordsFrame({
  current,
  children,
}: {
  readonly current: RecordsPageName
  readonly children: JSX.Element
}): JSX.Element {
  if (!usesOffice(useApp().identity)) return children
  return (
    <div class="page stack office-records">
      <OfficeMenu current={current} />
      {children}
    </div>
  )
}
