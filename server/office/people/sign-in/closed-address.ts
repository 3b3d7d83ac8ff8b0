/** The one answer, for codes and invitations, to whether an address signs in. Source: docs/internals/spec.md WAY1. */
import type { PersonView } from '../../../../state-cluster/index.ts'
import { actsAs } from '../../../engine/auth/caller.ts'
import type { Call } from '../../../engine/http/route.ts'

/** Whether an e-mail address needs the record's own token. Closed numbers lead to no record at all. */
export function isClosedTo(
  { texts }: { readonly texts: { readonly isOn: boolean } },
  { identity }: Call,
  person: PersonView,
  address: string,
): boolean {
  if (actsAs(identity, person.id) || address !== person.email) return false
  // Once the site has turned texts off, a proven number is no way in, and must not lock its owner out.
  if (!texts.isOn && person.mobile?.status === 'verified') return false
  return person.closedWays?.includes('email') === true
}

/** The mail that a closed address gets instead of a code. It names nobody, because the address may be a typing error. */
export const closedAdvice = {
  en: {
    subject: 'How to sign in',
    blocks: [
      'This address is not confirmed for signing in, so we have sent no code. Sign in by text, and then confirm the address on your account page.',
      'If you have never signed in by text, ask the organiser to check your phone number.',
    ],
  },
  es: {
    subject: 'Cómo iniciar sesión',
    blocks: [
      'Esta dirección no está confirmada para iniciar sesión, así que no hemos enviado ningún código. Entra por SMS y confírmala después en la página de tu cuenta.',
      'Si nunca has entrado por SMS, pide a la organización que compruebe tu teléfono.',
    ],
  },
}
