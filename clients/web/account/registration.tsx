/** The registration form. The guest can bid straight away, and enters the mailed code later. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SignInMethodsBody } from '../../../protocol/http/page-answers.ts'
import type { RequestId, SaleId } from '../../../protocol/ids.ts'
import { endpointLengthMax } from '../../../protocol/limits.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { newId, ProblemError } from '../../core/index.ts'
import { AcceptConditions, requireAcceptance } from '../auction/accept-conditions.tsx'
import { enterAfterSignIn } from '../auction/sale-visit.ts'
import { language, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { FieldError, Form, TextField } from '../base/ui/form.tsx'
import { awaitCode } from './code-prompt.tsx'
import { ContactFields, readContactForm, useContactForm } from './contact-fields.tsx'
import { InterestsField, readInterests } from './interests-field.tsx'

function readEndpoint(text: string): { readonly endpoint?: string } {
  const endpoint = text.trim()
  if (endpoint === '') return {}
  if (!/^https?:\/\/\S+$/.test(endpoint) || endpoint.length > endpointLengthMax)
    throw new FieldError('endpoint', t`Enter an address that starts with http:// or https://.`)
  return { endpoint }
}

const describeEntry = ({
  conditions,
  conditionsVersion,
  id,
}: SaleBody): { id: SaleId; conditionsVersion?: number } =>
  conditions === undefined ? { id } : { id, conditionsVersion }

export interface RegistrationProps {
  readonly methods: SignInMethodsBody
  /** The guest also accepts the conditions of this sale, and gets a paddle in it. */
  readonly sale?: SaleBody | undefined
  /** Where to go afterwards. Default: where the reader was before the account page. */
  readonly next?: string | undefined
}

export function Registration({ methods, sale, next }: RegistrationProps): JSX.Element {
  const app = useApp()
  const contact = useContactForm()
  const interests = useSignal('')
  const endpoint = useSignal('')
  const showsMore = useSignal(false)
  const accepted = useSignal<number | undefined>(undefined)
  const unanswered = useRef<{ readonly content: string; readonly key: RequestId } | undefined>(undefined)

  async function register(): Promise<void> {
    const details = readContactForm(contact, methods.required)
    if (sale !== undefined) requireAcceptance(sale, accepted.value)
    const body = {
      ...details,
      ...readInterests(interests.value),
      ...readEndpoint(endpoint.value),
      language,
      ...(sale && { sale: describeEntry(sale) }),
    }
    // Sending the same details again after a lost response uses the same key, so it creates one account.
    const content = JSON.stringify(body)
    if (unanswered.current?.content !== content) unanswered.current = { content, key: newId() as RequestId }
    const buyer = await app.http.registerBuyer(body, unanswered.current.key).catch((error: unknown) => {
      if (error instanceof ProblemError) unanswered.current = undefined
      throw error
    })
    if (methods.email) awaitCode(buyer.id, details.email)
    // The sale's page requests a missing paddle again, and shows the reason if it is refused.
    if (sale !== undefined && buyer.paddle === undefined) enterAfterSignIn(sale)
    app.signIn(buyer.token, buyer.name, next)
    app.say(t`Welcome, ${buyer.name}.`, 'good')
  }

  return (
    <Form submit={t`Register`} onSubmit={register}>
      <ContactFields form={contact} methods={methods} />
      {sale !== undefined && <AcceptConditions sale={sale} accepted={accepted} />}
      {next === undefined && (
        <details
          class="details"
          onToggle={(event) => {
            showsMore.value = event.currentTarget.open
          }}
        >
          <summary>{t`More options`}</summary>
          <InterestsField text={interests} isHidden={!showsMore.value} />
          <TextField
            label={t`Webhook`}
            name="endpoint"
            value={endpoint}
            optional
            hint={t`If you run a webhook receiver, notifications are posted to this address.`}
          />
        </details>
      )}
    </Form>
  )
}
