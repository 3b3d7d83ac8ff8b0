/** The mail server's form, with presets for the usual providers. */
import type { JSX } from 'preact'
import { InputError } from '../../base/errors.ts'
import { language, t } from '../../base/text.ts'
import { tGuests } from '../../staff/house-words.ts'
import { SelectField } from '../../staff/parts.tsx'
import { type PartProps, SetupPanel, useFields } from './setup-panel.tsx'

const appPassword = t`Use your address as the user name, and create an app password in your account’s security settings.`
const smtpLogin = t`Use the SMTP login from the provider’s dashboard, and a sender that you have verified there.`

/** `dailyQuota` is that of the smallest plan, so that a new account never has its mail refused. */
const providers: readonly { name: string; host: string; hint: string; dailyQuota?: string }[] = [
  { name: 'Gmail', host: 'smtp.gmail.com', hint: appPassword, dailyQuota: '500' },
  {
    name: 'Microsoft 365',
    host: 'smtp.office365.com',
    hint: t`Your administrator must allow SMTP login with a password for this mailbox.`,
    dailyQuota: '10000',
  },
  { name: 'Fastmail', host: 'smtp.fastmail.com', hint: appPassword },
  {
    name: 'Amazon SES (us-east-1)',
    host: 'email-smtp.us-east-1.amazonaws.com',
    hint: `${smtpLogin} ${t`A new account cannot write to bidders until Amazon grants it production access.`}`,
    dailyQuota: '200',
  },
  { name: 'Brevo', host: 'smtp-relay.brevo.com', hint: smtpLogin, dailyQuota: '300' },
  { name: 'Mailgun', host: 'smtp.mailgun.org', hint: smtpLogin },
  { name: 'Postmark', host: 'smtp.postmarkapp.com', hint: smtpLogin },
  { name: 'SendGrid', host: 'smtp.sendgrid.net', hint: smtpLogin },
]

const findDomain = (address: string): string | undefined => /@([^\s>]+)/.exec(address)?.[1]?.toLowerCase()

export function MailSetup(props: PartProps<'mail'>): JSX.Element {
  const { from = '', on } = props.status
  const { bind, clear, read, secret, text } = useFields(props.status, { port: '587' })
  const provider = providers.find(({ host }) => host === bind('host').value)
  const preset = {
    get value(): string {
      return provider?.host ?? ''
    },
    set value(host: string) {
      bind('host').value = host
      bind('port').value = '587'
      bind('dailyQuota').value = providers.find((one) => one.host === host)?.dailyQuota ?? ''
    },
  }
  function readBody(): object {
    const numbers = Object.entries(read('port', 'dailyQuota')).map(([name, digits]) => {
      if (!/^\d+$/.test(digits)) throw new InputError(t`Write the port and the daily limit with digits only.`)
      return [name, Number(digits)]
    })
    const password = bind('password').value || undefined
    return { ...read('host', 'user', 'from', 'testTo'), ...Object.fromEntries(numbers), password, language }
  }
  const accepted = t`The mail server accepted the message. Check the inbox and the spam folder.`
  const isOwnDomain = findDomain(bind('testTo').value) === findDomain(bind('from').value)
  return (
    <SetupPanel
      {...props}
      part="mail"
      title={t`E-mail`}
      summary={
        on ? t`Messages are sent from ${from}.` : tGuests`Guests get no invitations or notices by e-mail.`
      }
      passed={
        isOwnDomain
          ? `${accepted} ${t`Also test an address at another domain, because some accounts refuse those.`}`
          : accepted
      }
      readBody={readBody}
      onSaved={clear}
    >
      <SelectField
        label={t`Mail provider`}
        name="provider"
        value={preset}
        {...(provider && { hint: provider.hint })}
        options={[['', t`Another provider`], ...providers.map(({ host, name }) => [host, name] as const)]}
      />
      <div class="setup-fields">
        {text('host', t`Mail server`, { required: true })}
        {text('port', t`Port`, { required: true, inputMode: 'numeric' })}
        {text('user', t`User name`)}
        {secret('password', t`Password`)}
        {text('from', t`Sender’s address`, { required: true, inputMode: 'email' })}
        {text('dailyQuota', t`Daily limit of messages`, {
          optional: true,
          inputMode: 'numeric',
          hint: provider?.dailyQuota
            ? t`The provider’s smallest plan allows ${provider.dailyQuota}. Enter the limit of your own plan.`
            : t`Enter the limit of your plan, if it has one.`,
        })}
      </div>
      {text('testTo', t`Send the test message to`, { required: true, type: 'email', autocomplete: 'email' })}
    </SetupPanel>
  )
}
