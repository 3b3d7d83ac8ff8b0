/** A quiet prompt for the code that was mailed at registration. It stays on the device where the address was entered. */

import { signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { houseUrlOf } from '../base/route.ts'
import { localStore } from '../base/storage.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useModule } from '../base/ui/use-module.ts'
import { DismissButton } from '../notices/dismiss-button.tsx'

const storageKey = `martillo.unconfirmed:${houseUrlOf(location.href)}`

/** The account's id and its unconfirmed address, separated by a space. */
const awaited = signal(localStore.getItem(storageKey) ?? '')

/** Shows the prompt to this account. Without an address, removes the prompt. */
export function awaitCode(accountId?: string, email?: string): void {
  awaited.value = email ? `${accountId} ${email}` : ''
  if (email) localStore.setItem(storageKey, awaited.value)
  else localStore.removeItem(storageKey)
}

export function CodePrompt({ isHidden }: { readonly isHidden: boolean }): JSX.Element | null {
  const { identity } = useApp()
  const isOpen = useSignal(false)
  const setOpen = (value: boolean) => (): void => {
    isOpen.value = value
  }
  const [accountId, email] = awaited.value.split(' ')
  const dialog = useModule(accountId === identity?.id, () => import('./code-dialog.tsx'))
  if (accountId !== identity?.id || email === undefined) return null
  return (
    <>
      {!isHidden && (
        <section class="notice notice-quiet" aria-label={t`Confirm your e-mail`}>
          <p class="notice-text">{t`Confirm your e-mail to get alerts.`}</p>
          <button type="button" class="button button-small" onClick={setOpen(true)}>{t`Enter code`}</button>
          <DismissButton about={t`Confirm your e-mail`} onPress={() => awaitCode()} />
        </section>
      )}
      {isOpen.value && dialog && (
        <dialog.CodeDialog email={email} onConfirmed={awaitCode} onClose={setOpen(false)} />
      )}
    </>
  )
}
