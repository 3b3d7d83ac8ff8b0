/** The operator's panels for notifications: a buyer's webhooks, and messages that could not be delivered. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { apiOf } from '../../../core/api/index.ts'
import { Webhooks } from '../../account/webhooks.tsx'
import type { App } from '../../base/app.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { Menu } from '../../staff/menu.tsx'
import { Panel } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { AccountField, readAccount } from './access.tsx'

export function WebhooksPanel(): JSX.Element {
  const { http } = useApp()
  const account = useSignal('')
  const found = useSignal<Awaited<ReturnType<typeof http.buyer>> | undefined>(undefined)
  async function find(): Promise<void> {
    found.value = undefined
    found.value = await http.buyer(readAccount(account))
  }
  const buyer = found.value
  return (
    <Panel title={t`Webhooks of a buyer`}>
      <Form submit={t`Search`} onSubmit={find}>
        <AccountField account={account} />
      </Form>
      {buyer && (
        <div class="stack" key={buyer.id}>
          <h3>
            <PersonLink id={buyer.id}>{buyer.name}</PersonLink>
          </h3>
          <Webhooks buyerId={buyer.id} first={buyer.endpoint} paused={buyer.pausedEndpoint} />
        </div>
      )}
    </Panel>
  )
}

/** Retries or drops an undelivered notification, and tells the reader if a retry fails. */
export async function settleDeadLetter(app: App, id: string, what: 'retry' | 'drop'): Promise<void> {
  const warning = t`This message will never be sent. This cannot be undone.`
  if (what === 'drop' && !(await app.ask(warning, t`Delete the message`))) return
  const { detail = '', outcome } = await apiOf(app.http).settleDeadLetter({ body: { id, action: what } })
  if (outcome === 'failed') app.say(t`The request failed: ${detail}.`, 'bad')
}

export function DeadLettersPanel(): JSX.Element {
  const app = useApp()
  const list = useLive((http) => apiOf(http).listDeadLetters())
  const showButton = (id: string, what: 'retry' | 'drop', label: string): JSX.Element => (
    <ActionButton
      class="button button-small"
      label={label}
      about={id}
      onPress={() => settleDeadLetter(app, id, what)}
    />
  )
  return (
    <Panel title={t`Undelivered notifications`}>
      <Loaded from={list}>
        {({ letters, more }) => (
          <>
            <Table
              rows={letters}
              keyOf={({ id }) => id}
              empty={t`No failed notifications.`}
              columns={[
                [t`Bidder`, ({ recipient }) => <PersonLink id={recipient}>{recipient}</PersonLink>, 'title'],
                [t`Notification`, ({ at, kind }) => `${kind} · ${momentInWords(at)}`],
                [t`Reason`, ({ reason }) => <span class="office-reason">{reason}</span>, 'note'],
                [
                  t`Actions`,
                  ({ id, recipient }) => (
                    <Menu
                      about={recipient}
                      beside={
                        <>
                          {showButton(id, 'retry', t`Try again`)}
                          {showButton(id, 'drop', t`Remove`)}
                        </>
                      }
                    />
                  ),
                  'acts',
                ],
              ]}
            />
            {more && <p class="hint">{t`More will appear here when you have dealt with these.`}</p>}
          </>
        )}
      </Loaded>
    </Panel>
  )
}
