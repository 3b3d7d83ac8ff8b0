/** The panel that makes an announcement and switches the projector. */
import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { announcementLengthMax } from '../../../../protocol/limits.ts'
import type { EveningBody } from '../../../../protocol/office/evening.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { apiOf } from '../../../core/api/index.ts'
import { messageOf } from '../../base/errors.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Icon } from '../../base/ui/icon.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useAnnouncement } from '../../evening/announcement-bar.tsx'
import { nameTotal, tGuests } from '../../staff/house-words.ts'
import { Panel } from '../../staff/parts.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { useHasMail } from '../mail-sending.tsx'
import { Unreached } from '../unreached.tsx'
import '../../base/ui/segments.css'

interface RoomControlsProps {
  readonly saleId: SaleId
  /** The announcement that is being written. */
  readonly text: Signal<string>
}

export function RoomControls({ saleId, text }: RoomControlsProps): JSX.Element {
  const { http, say } = useApp()
  const evening = useLive((http) => apiOf(http).showEvening({ id: saleId }), [saleId]).data
  const screens = [
    ['totals', nameTotal()],
    ['lot', t`Current lot`],
  ] as const

  const switchTo = (screen: (typeof screens)[number][0]) => (): void =>
    void apiOf(http)
      .switchProjector({ id: saleId, body: { screen } })
      .catch((error: unknown) => say(messageOf(error), 'bad'))
  return (
    <Panel title={t`Tell everyone`}>
      <Announce saleId={saleId} text={text} evening={evening} practice={isPractice(saleId)} />
      <div class="run-projector">
        <h2>{t`Projector`}</h2>
        <a href={hashOf({ page: 'projector', id: saleId })} target="_blank" rel="noopener">
          {t`Open the projector`}
          <Icon name="next" />
        </a>
        <fieldset class="segments" aria-label={t`The projector shows`}>
          {screens.map(([screen, label]) => (
            <button
              key={screen}
              type="button"
              class="segment"
              aria-pressed={evening?.projector === screen}
              onClick={switchTo(screen)}
            >
              {label}
            </button>
          ))}
        </fieldset>
      </div>
    </Panel>
  )
}

function Announce({
  saleId,
  text,
  evening,
  practice,
}: RoomControlsProps & {
  readonly practice: boolean
  readonly evening: EveningBody | undefined
}): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const byMail = useSignal(false)
  const wasMailed = useSignal(false)
  const shown = useAnnouncement(evening)
  const hasMail = useHasMail()
  async function announce(): Promise<void> {
    if (text.value.trim() === '') throw new FieldError('announcement', t`Write the announcement first.`)
    const question = practice
      ? t`E-mail “${text.value}”? In a practice sale, only staff get e-mail.`
      : tGuests`E-mail “${text.value}” to every guest? An e-mail cannot be taken back.`
    if (byMail.value && !(await app.ask(question, t`Announce`))) return
    const body = { text: text.value, email: byMail.value }
    await sendOnce(body, (key) => apiOf(app.http).announceSale({ id: saleId, body, idempotencyKey: key }))
    text.value = ''
    wasMailed.value = byMail.value
    byMail.value = false
  }
  return (
    <>
      {shown && (
        <div class="actions" role="status">
          <p class="office-name">{t`On screen now: ${shown.text}`}</p>
          <ActionButton
            label={t`Take it down`}
            onPress={() => apiOf(app.http).endAnnouncement({ id: saleId })}
          />
        </div>
      )}
      <Form submit={t`Announce`} onSubmit={announce}>
        <TextField
          label={t`Announcement`}
          name="announcement"
          value={text}
          maxLength={announcementLengthMax}
          hint={t`Phones and the projector show it for ten minutes.`}
        />
        {hasMail && <Checkbox label={t`Also send it by e-mail`} checked={byMail} />}
      </Form>
      {(byMail.value || wasMailed.value) && <Unreached saleId={saleId} kind="ANNOUNCEMENT" />}
    </>
  )
}
