/** Warns before a mailing that a pause or the daily quota would delay, or whose links work only locally. */
import type { JSX } from 'preact'
import { apiOf } from '../../core/api/index.ts'
import type { HouseHttp } from '../../core/index.ts'
import { sendsMail } from '../base/organisation.ts'
import { t } from '../base/text.ts'
import type { useApp } from '../base/ui/app-context.ts'
import { useLive } from '../base/ui/use-live.ts'
import { tGuests } from '../staff/house-words.ts'

const causeWords = {
  login: t`E-mail is paused, because the mail server refuses the login. Messages are kept.`,
  limit: t`E-mail is paused, because the mail provider’s sending limit is reached. Messages are kept.`,
  sender: t`E-mail is paused, because the mail server refuses the sender’s address. Messages are kept.`,
}

const warnOfLocalLinks = (url: string): string =>
  tGuests`Links in e-mail lead to ${url}, which guests cannot open from home or with mobile data.`

/** Whether e-mail is known to be set up. */
export const useHasMail = (): boolean => sendsMail.value

/** Resolves with whether to send one message. It asks only if the message's links would work only locally. */
export async function confirmLocalLinks(app: ReturnType<typeof useApp>): Promise<boolean> {
  const { localUrl } = await apiOf(app.http).showMailSending()
  return localUrl === undefined || (await app.ask(warnOfLocalLinks(localUrl), t`Send anyway`))
}

interface QuotaWarningProps {
  readonly of: 'billingLeft' | 'noticesLeft'
  /** The number of messages in the mailing. A function is called only if there is a quota. */
  readonly count: number | ((http: HouseHttp) => Promise<number>)
}

export function QuotaWarning({ of, count }: QuotaWarningProps): JSX.Element {
  const { data: warnings = [] } = useLive(
    async (http) => {
      const { localUrl, pausedBy, quota } = await apiOf(http).showMailSending()
      const room = quota?.[of] ?? Infinity
      const wanted = typeof count === 'number' ? count : quota ? await count(http) : 0
      return [
        localUrl && warnOfLocalLinks(localUrl),
        pausedBy && causeWords[pausedBy],
        wanted > room &&
          t`The daily e-mail quota has room for ${room} of these ${wanted} messages. The rest will be sent when it allows, which may take a day or more.`,
      ]
    },
    [of, typeof count === 'number' && count],
  )
  return (
    <>
      {warnings.filter(Boolean).map((warning) => (
        <p class="fault" role="status" key={warning}>
          {warning}
        </p>
      ))}
    </>
  )
}
