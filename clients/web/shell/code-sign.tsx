/** Appears above the page while the page lacks some of its code, or belongs to an earlier release. */
import type { JSX } from 'preact'
import { describeMissingCode } from '../base/app.ts'
import { overdueCount, reloadReason } from '../base/load-code.ts'
import { t } from '../base/text.ts'

export function CodeSign(): JSX.Element | null {
  const needsReload = reloadReason.value !== undefined
  if (!needsReload && overdueCount.value === 0) return null
  return (
    <p class="code-sign" role="status">
      {needsReload ? describeMissingCode() : t`Part of this page has not loaded yet. Retrying.`}
      <button type="button" class="button button-small" onClick={() => location.reload()}>{t`Reload`}</button>
    </p>
  )
}
