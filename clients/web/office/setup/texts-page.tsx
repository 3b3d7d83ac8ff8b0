/** The operator's page for text messages: what has become of them, and the form for Twilio. */
import type { JSX } from 'preact'
import type { TextStatus } from '../../../../protocol/office/texts.ts'
import { apiOf } from '../../../core/api/index.ts'
import { InputError } from '../../base/errors.ts'
import { language, t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { tGuests } from '../../staff/house-words.ts'
import { PageHead, Panel } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { textCauseWords, warnOfTextLimit, warnOfTextRate } from '../text-words.ts'
import { type PartProps, SetupPanel, useFields } from './setup-panel.tsx'

type Failure = TextStatus['failures'][number]

export function TextsPage(): JSX.Element {
  const setup = useLive((http) => apiOf(http).showSetup())
  return (
    <>
      <PageHead title={t`Text messages`} />
      <Loaded from={setup}>
        {({ texts }) => (
          <>
            <Forecast />
            {texts.on && <TextDelivery />}
            {texts.on && <Replies />}
            <TextSetup status={texts} />
          </>
        )}
      </Loaded>
    </>
  )
}

function TextSetup(props: PartProps<'texts'>): JSX.Element {
  const { from = '', on } = props.status
  const { bind, clear, read, secret, text } = useFields(props.status, { perDay: '3000', perNumber: '40' })

  function readBody(): object {
    const limits = Object.entries(read('perDay', 'perNumber', 'perSecond')).map(([name, digits]) => {
      if (!/^\d+$/.test(digits)) throw new InputError(t`Write the limits with digits only.`)
      return [name, Number(digits)]
    })
    const sender = bind('from').value.replace(/[\s().-]/g, '')
    if (/^\d/.test(sender))
      throw new InputError(t`Start the Twilio number with + and its country code, such as +1.`)
    const countries = bind('countries')
      .value.toUpperCase()
      .match(/[^\s,;]+/g)
    if (!countries?.every((code) => code.length === 2))
      throw new InputError(t`Write each country with two letters, such as US.`)

    return {
      ...read('accountSid', 'authToken', 'testTo', 'privacyUrl', 'termsUrl'),
      ...Object.fromEntries(limits),
      from: sender,
      countries,
      language,
    }
  }

  return (
    <SetupPanel
      {...props}
      part="texts"
      title={t`Twilio account`}
      summary={
        on
          ? t`Texts are sent from ${from}.`
          : tGuests`Guests get no texts. You need a Twilio account, and registering a sender there can take weeks.`
      }
      passed={t`Twilio accepted the text. Check that it arrives.`}
      readBody={readBody}
      onSaved={clear}
    >
      <div class="setup-fields">
        {text('accountSid', t`Account SID`, { required: true })}
        {secret('authToken', t`Auth token`)}
        {text('from', t`Twilio number`, {
          required: true,
          hint: t`With its country code, or the SID of a Messaging Service.`,
        })}
        {text('countries', t`Countries to text`, {
          required: true,
          hint: t`Such as US, CA. Put your own first.`,
        })}
        {text('perDay', t`Texts per day`, { inputMode: 'numeric' })}
        {text('perNumber', t`Alerts per number and day`, { inputMode: 'numeric' })}
        {text('perSecond', t`Segments per second`, {
          inputMode: 'numeric',
          hint: t`Twilio states your sender’s rate. A toll-free number has 3.`,
        })}
        {text('privacyUrl', t`Link to your privacy notice`, {
          hint: tGuests`Carriers look for both links where guests agree to texts.`,
        })}
        {text('termsUrl', t`Link to your terms`)}
      </div>
      {text('testTo', t`Mobile number for the test`, { required: true, type: 'tel', autocomplete: 'tel' })}
    </SetupPanel>
  )
}

const showRecipient = ({ buyerId, name }: Pick<Failure, 'buyerId' | 'name'>): JSX.Element => (
  <PersonLink id={buyerId}>{name ?? t`A number without a record`}</PersonLink>
)

const showFailure = ({ at, cause, errorCode }: Failure): JSX.Element => (
  <div>
    <p>{textCauseWords[cause]}</p>
    <p class="hint">
      {momentInWords(at)}
      {errorCode !== undefined && ` · ${t`Twilio’s error ${String(errorCode)}`}`}
    </p>
  </div>
)

function TextDelivery(): JSX.Element {
  const status = useLive((http) => apiOf(http).showTexts())
  const measure = ({ limit, used }: { readonly limit: number; readonly used: number }): string =>
    `${used}/${limit}`
  return (
    <Panel title={t`Delivery of texts`}>
      <Loaded from={status}>
        {({ failures, problem, shares, webhookUrl }) => (
          <>
            {problem && (
              <p class="fault" role="status">
                {textCauseWords[problem.cause]}
              </p>
            )}
            {shares && (
              <p>{tGuests`Alerts in the last 24 hours: ${measure(shares.alerts)}. Guests’ codes: ${measure(shares.codes)}. Codes for new numbers: ${measure(shares.newCodes)}.`}</p>
            )}
            <Table
              rows={failures}
              keyOf={({ at, buyerId, cause }) => `${at} ${cause} ${buyerId}`}
              empty={tGuests`No texts have failed. Only guests who have agreed to texts get any.`}
              columns={[
                [t`Name`, showRecipient, 'title'],
                [t`Reason`, showFailure, 'note'],
              ]}
            />
            <p class="hint setup-text">
              {webhookUrl === undefined
                ? t`Twilio cannot reach this site, so texts that a carrier blocks are missing here. Twilio’s message log has them.`
                : t`To see STOP and START immediately, enter ${webhookUrl} at Twilio as the webhook for incoming messages.`}
            </p>
          </>
        )}
      </Loaded>
    </Panel>
  )
}

function Forecast(): JSX.Element | false {
  const forecast = useLive((http) => apiOf(http).showTexts()).data?.forecast
  if (forecast === undefined) return false

  const { carrierCap, guests, perDayNeeded, perSecondNeeded, saleTitle, segments, texts } = forecast
  return (
    <Panel title={t`Texts that you will need`}>
      <p>{tGuests`Guests of ${saleTitle}: ${guests}. If all agree to texts, expect about ${texts} texts with ${segments} segments. Twilio charges for each segment.`}</p>
      {perDayNeeded && <p class="fault">{warnOfTextLimit(perDayNeeded)}</p>}
      {perSecondNeeded && <p class="fault">{warnOfTextRate(perSecondNeeded)}</p>}
      {carrierCap && (
        <p>{t`In the United States, T-Mobile has a daily cap of ${carrierCap} segments for a small registered sender. Check your own cap at Twilio.`}</p>
      )}
    </Panel>
  )
}

const showReply = ({ at, text }: NonNullable<TextStatus['replies']>[number]): JSX.Element => (
  <div>
    <p dir="auto">{text}</p>
    <p class="hint">{momentInWords(at)}</p>
  </div>
)

function Replies(): JSX.Element | false {
  const replies = useLive((http) => apiOf(http).showTexts()).data?.replies ?? []
  return (
    replies.length > 0 && (
      <Panel title={tGuests`Replies from guests`}>
        <Table
          rows={replies}
          keyOf={({ buyerId }) => buyerId}
          empty=""
          columns={[
            [t`Name`, showRecipient, 'title'],
            [t`Latest reply`, showReply, 'note'],
          ]}
        />
      </Panel>
    )
  )
}
