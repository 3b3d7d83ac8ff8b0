/** Tells a reader who is not signed in as staff that the office has left lots on this device. */
import type { JSX } from 'preact'
import { localStore } from '../base/storage.ts'
import { t } from '../base/text.ts'

/** The office keeps the count here, so that no other page needs its code or opens its database. */
const countKey = `martillo.unsent-count:${location.pathname}`

export function saveWaitingCount(count: number): void {
  localStore.setItem(countKey, count === 0 ? null : String(count))
}

export function WaitingLotsNotice(): JSX.Element | false {
  const count = localStore.getItem(countKey)
  return (
    count !== null && (
      <p
        class="panel"
        role="status"
      >{t`Lots that wait on this device: ${count}. To send them, sign in as staff and open the office.`}</p>
    )
  )
}
