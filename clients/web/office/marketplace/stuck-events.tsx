/** The events that the site's webhooks keep refusing. An operator can skip one, so that its sale's later events follow. */
import type { JSX } from 'preact'
import type { SiteWebhookBody } from '../../../../protocol/office/billing/marketplace.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { momentInWords } from '../../base/words.ts'
import { Table } from '../../staff/table.tsx'

export function StuckEvents({
  webhooks,
}: {
  readonly webhooks: readonly SiteWebhookBody[]
}): JSX.Element | null {
  const { ask, http } = useApp()
  const rows = webhooks.flatMap(({ stuck = [], url }) => stuck.map((event) => ({ ...event, url })))
  if (rows.length === 0) return null

  async function skip(url: string, eventId: string): Promise<void> {
    if (await ask(t`Skip this event? Your site will never get it.`, t`Skip event`))
      await apiOf(http).addSiteWebhook({ body: { url, skip: eventId } })
  }

  return (
    <>
      <p class="hint">{t`These events are being retried. Later events of the same sale wait for them.`}</p>
      <Table
        rows={rows}
        keyOf={({ eventId, url }) => `${url} ${eventId}`}
        empty=""
        columns={[
          [t`Stuck event`, ({ at, kind, saleId }) => `${kind}, ${saleId}, ${momentInWords(at)}`, 'title'],
          [t`Address`, ({ url }) => <span class="office-contact">{url}</span>, 'note'],
          [t`Status`, ({ lastError }) => lastError, 'note'],
          [
            t`Actions`,
            ({ eventId, url }) => (
              <ActionButton
                class="button button-small"
                label={t`Skip event`}
                about={eventId}
                onPress={() => skip(url, eventId)}
              />
            ),
            'acts',
          ],
        ]}
      />
    </>
  )
}
