/** The tour's inbox: the e-mail that the notifier has written to Sam. Source: docs/internals/spec.md TOUR3. */
import { signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import type { DemoMail } from '../../../protocol/office/demo-mail.ts'
import { tourBidder } from '../../../protocol/sales/demo.ts'
import { callRoute } from '../../core/api/call.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { localStore } from '../base/storage.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { momentInWords } from '../base/words.ts'
import { MailBody } from './mail-body.tsx'
import { askAsOperator, goAsBidder } from './roles.ts'

const pollMs = 2_000
const readKey = 'martillo.inboxRead'

/** Newest first. It outlives a swap of roles, so that the badge does not flicker. */
const messages = signal<readonly DemoMail[]>([])
const isOutOfDate = signal(false)
/** The time of the latest message that the reader has seen. */
const readUntil = signal(Number(localStore.getItem(readKey)))

/** The page's own session may be Sam's, which cannot read the inbox, so this is no live read. */
async function refresh(app: App): Promise<void> {
  try {
    const status = await askAsOperator(app, (operator) => callRoute(operator, 'GET /mail', {}))
    messages.value = status?.inbox?.filter(({ to }) => to === tourBidder.email) ?? []
    isOutOfDate.value = false
  } catch {
    isOutOfDate.value = true
  }
}

function markAsRead(): void {
  readUntil.value = messages.value[0]?.at ?? readUntil.value
  localStore.setItem(readKey, String(readUntil.value))
}

export function InboxButton(): JSX.Element {
  const app = useApp()
  const isOpen = useSignal(false)
  useEffect(() => {
    void refresh(app)
    const timer = window.setInterval(() => void refresh(app), pollMs)
    return () => window.clearInterval(timer)
  }, [app.session])

  function close(): void {
    markAsRead()
    isOpen.value = false
  }

  function follow(hash: string): void {
    close()
    goAsBidder(app, hash).catch((error: unknown) => app.say(sentenceFor(error), 'bad'))
  }

  const unread = messages.value.filter(({ at }) => at > readUntil.value).length
  return (
    <div class="tour-inbox">
      <button
        type="button"
        class="tour-button"
        onClick={() => {
          isOpen.value = true
        }}
      >
        <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
          <path d="M3 5h18v14H3zM3 6l9 7 9-7" />
        </svg>
        <span class="tour-label">{t`Inbox`}</span> {unread > 0 && <span class="tour-count">{unread}</span>}
      </button>
      {isOpen.value && (
        <Dialog title={t`Inbox`} onClose={close}>
          <p class="hint">{t`The e-mail that bidders would get. None of it leaves this computer.`}</p>
          {isOutOfDate.value && <p class="fault">{t`The inbox may be out of date.`}</p>}
          <MessageList onFollow={follow} />
        </Dialog>
      )}
    </div>
  )
}

function MessageList({ onFollow }: { readonly onFollow: (hash: string) => void }): JSX.Element {
  if (messages.value.length === 0)
    return <p class="tour-no-mail">{t`Bid on a lot, and your first e-mail arrives here.`}</p>

  return (
    <div>
      {messages.value.map((mail, place) => (
        <details key={mail.id} class="tour-mail" open={place === 0} data-unread={mail.at > readUntil.value}>
          <summary>
            <span class="tour-subject" lang={mail.language}>
              {mail.subject}
            </span>
            <time dateTime={new Date(mail.at).toISOString()}>
              {momentInWords(mail.at, undefined, 'minute')}
            </time>
            <small>{t`To ${mail.to}`}</small>
          </summary>
          <MailBody mail={mail} onFollow={onFollow} />
        </details>
      ))}
    </div>
  )
}
