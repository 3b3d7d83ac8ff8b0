/**
 * The webhooks of a buyer: add, pause, rotate, remove.
 *
 * Invariant: a secret is shown once and never stored. Source: docs/reference/spec.md ENDPOINT1.
 */

import type { EndpointBody } from '../../../protocol/http-answers.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { subscriptionOf } from '../../../protocol/web-push.ts'
import { newId } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { field, textInput } from '../base/field.ts'
import { action, actions, form, hint, loaded, secretField, table } from '../base/panels.ts'
import { t } from '../base/text.ts'

/** `first`: the webhook that the buyer registered with. */
export function webhooksOf(app: App, buyerId: SubjectId, first: string | undefined): readonly HTMLElement[] {
  const { http } = app
  const secret = secretField('webhook-secret', t`Signing secret`, t`Copy it now. It is not shown again.`)
  const buttonsOf = ({ id, kinds, paused, url }: EndpointBody): HTMLElement =>
    actions(
      action(app, paused ? t`Resume` : t`Pause`, url, () =>
        http.setEndpoint(buyerId, id, { url, kinds: [...kinds], paused: !paused }).then(list.reload),
      ),
      action(app, t`New secret`, url, async () =>
        secret.show((await http.rotateEndpoint(buyerId, id)).secret),
      ),
      action(app, t`Remove`, url, () => http.removeEndpoint(buyerId, id).then(list.reload)),
    )
  const list = loaded(async () => [
    first !== undefined && hint(t`Registered with ${first}`),
    table(
      (await http.endpoints(buyerId)).endpoints,
      t`Notifications are posted to the addresses you add here.`,
      [
        [t`Address`, ({ url }) => (subscriptionOf(url) === undefined ? url : t`Browser notifications`)],
        [t`Actions`, buttonsOf, 'end'],
      ],
    ),
  ])
  const address = field(
    'webhook-url',
    t`Address`,
    textInput({ type: 'url', required: true, placeholder: 'https://…' }),
  )
  const add = form(t`Add webhook`, [address.element], async () => {
    const made = await http.setEndpoint(buyerId, newId().slice(0, 16), { url: address.control.value })
    address.control.value = ''
    await list.reload()
    secret.show(made.secret)
    return t`Saved.`
  })
  return [list.element, secret.element, add]
}
