/**
 * The webhooks of a buyer: add, pause, rotate, remove.
 *
 * A secret is shown once and never stored. Source: docs/internals/spec.md ENDPOINT1.
 */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import type { EndpointBody } from '../../../protocol/http/http-answers.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { newId } from '../../core/index.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { CopyField } from '../base/ui/copy-field.tsx'
import { ActionButton, Form, TextField } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { Table } from '../staff/table.tsx'

interface WebhooksProps {
  readonly buyerId: SubjectId
  /** The webhook that the buyer registered with. */
  readonly first: string | undefined
  /** That webhook, if a revocation has paused it. */
  readonly paused: string | undefined
  /** Only the buyer can register it again. */
  readonly onResume?: () => Promise<unknown>
}

export function Webhooks({ buyerId, first, onResume, paused }: WebhooksProps): JSX.Element {
  const { http } = useApp()
  const list = useLive((http) => http.endpoints(buyerId), [buyerId])
  const address = useSignal('')
  const secret = useSignal<string | undefined>(undefined)
  async function add(): Promise<string> {
    const made = await http.setEndpoint(buyerId, newId().slice(0, 16), { url: address.value.trim() })
    address.value = ''
    secret.value = made.secret
    return t`Saved.`
  }
  function showButtons({ id, kinds, paused: isPaused, url }: EndpointBody): JSX.Element {
    const button = { class: 'button button-small', about: url }
    const toggle = () => http.setEndpoint(buyerId, id, { url, kinds: [...kinds], paused: !isPaused })
    async function rotate(): Promise<void> {
      secret.value = (await http.rotateEndpoint(buyerId, id)).secret
    }
    return (
      <div class="actions">
        <ActionButton {...button} label={isPaused ? t`Resume` : t`Pause`} onPress={toggle} />
        <ActionButton {...button} label={t`New secret`} onPress={rotate} />
        <ActionButton {...button} label={t`Remove`} onPress={() => http.removeEndpoint(buyerId, id)} />
      </div>
    )
  }
  return (
    <div class="stack">
      {first !== undefined && <p class="hint">{t`Registered with ${first}`}</p>}
      {paused !== undefined && (
        <div class="actions">
          <p class="hint office-contact">{t`Paused when access was revoked: ${paused}`}</p>
          {onResume && (
            <ActionButton class="button button-small" label={t`Resume`} about={paused} onPress={onResume} />
          )}
        </div>
      )}
      <Loaded from={list}>
        {({ endpoints }) => (
          <Table
            rows={endpoints}
            keyOf={({ id }) => id}
            empty={t`Notifications are posted to the addresses you add here.`}
            columns={[
              [
                t`Address`,
                ({ url }) => (
                  <span class="office-contact">
                    {subscriptionOf(url) === undefined ? url : t`Browser notifications`}
                  </span>
                ),
              ],
              [t`Actions`, showButtons, 'end'],
            ]}
          />
        )}
      </Loaded>
      {secret.value !== undefined && (
        <CopyField
          label={t`Signing secret`}
          name="secret"
          text={secret.value}
          hint={t`Copy it now. It is not shown again.`}
        />
      )}
      <Form submit={t`Add webhook`} onSubmit={add}>
        <TextField label={t`Address`} name="url" value={address} inputMode="email" required />
      </Form>
    </div>
  )
}
