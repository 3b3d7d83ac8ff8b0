/** Asks the owner of an address which of its people they are, and whether another record is theirs too. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AccountChoice, SignedInAccount } from '../../../protocol/office/sign-in.ts'
import { callRoute } from '../../core/api/call.ts'
import { ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { InputError } from '../base/errors.ts'
import { identityOf, onlyBids } from '../base/identity.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Form } from '../base/ui/form.tsx'
import { openDialog } from './open-dialog.tsx'
import { explainClosedWay } from './request-code.ts'
import './who-are-you.css'

interface Question {
  readonly choices: readonly AccountChoice[]
  readonly proof: string
  /** The record that this device is signed in to. */
  readonly own: SignedInAccount | undefined
  readonly next: string | undefined
}

export function askWhoYouAre(app: App, question: Question): void {
  openDialog(app, t`Who are you?`, (close) => <WhoAreYou {...question} close={close} />)
}

function describe(
  { hasActivity, id, isFromSeller, isListed, paddle, saleTitle = '' }: AccountChoice,
  ownId: string | undefined,
): string {
  return [
    id === ownId && t`On this device`,
    isFromSeller
      ? t`Entered by a seller, who will see your contact details if you tick this`
      : isListed && t`On the guest list`,
    paddle !== undefined && t`Paddle ${paddle} in ${saleTitle}`,
    hasActivity && t`Has bids, purchases or a saved card`,
  ]
    .filter(Boolean)
    .join(' · ')
}

function WhoAreYou({
  choices,
  close,
  next,
  own,
  proof,
}: Question & { readonly close: () => void }): JSX.Element {
  const app = useApp()
  const ownId = own?.id
  const ticked = useSignal(choices.filter(({ id }) => id === ownId))

  async function choose(): Promise<void> {
    const [id, ...alsoMine] = ticked.value.map((one) => one.id)
    if (id === undefined) throw new InputError(t`Tick your name.`)
    const names = ticked.value.map(({ name }) => name).join(', ')
    const question = t`Are these all you: ${names}? They become one account with one bill. This cannot be undone.`
    if (alsoMine.length > 0 && !(await app.ask(question, t`Yes, they are all me`))) return
    // The code may have ended the token that `app.http` sends.
    const input = { body: { proof, id, alsoMine }, isAnonymous: true as const }
    // The response has a bidder's token, which must not replace one with a further role.
    const request = callRoute(app.http, 'POST /sign-in/email/choose', input).then((chosen) =>
      chosen.id === own?.id && !onlyBids(identityOf(own.token)) ? own : chosen,
    )
    try {
      await app.signInWith(request, next)
    } catch (error) {
      if (!(error instanceof ProblemError) || error.problem.status !== 401) explainClosedWay(error)
      throw new InputError(t`This has expired. Close it, and ask for a new code.`)
    }
    close()
    app.say(t`You are signed in.`, 'good')
  }

  return (
    <Form submit={t`That is me`} onSubmit={choose}>
      <p>{t`Tick only your own name. If you are listed more than once, tick each.`}</p>
      {choices.map((choice) => (
        <label class="check who-choice" key={choice.id}>
          <input
            type="checkbox"
            checked={ticked.value.includes(choice)}
            onChange={({ currentTarget: { checked } }) => {
              ticked.value = checked
                ? [...ticked.value, choice]
                : ticked.value.filter((one) => one !== choice)
            }}
          />
          <span>
            <strong dir="auto">{choice.name}</strong> <span class="hint">{describe(choice, ownId)}</span>
          </span>
        </label>
      ))}
      {ownId === undefined && (
        <p class="hint">{t`Not listed? Close this and create an account. Several people can share an address.`}</p>
      )}
    </Form>
  )
}
