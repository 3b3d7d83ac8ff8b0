/** The message to an address that was removed from an account. It names nobody, because that address may have been a typing error. */
import { layOutMail, type MailLanguage } from '../../../../lib/mail/layout.ts'
import type { Mail } from '../../../../lib/mail/mailer.ts'

const texts = {
  en: {
    subject: 'The e-mail address of your account was changed',
    blocks: [
      'This address was replaced or removed. It no longer signs you in, and gets no more messages about your bids.',
      'If you did not ask for this, contact the organiser now.',
    ],
  },
  es: {
    subject: 'Ha cambiado la dirección de correo de tu cuenta',
    blocks: [
      'Esta dirección se ha sustituido o eliminado. Ya no sirve para iniciar sesión ni recibirá más mensajes sobre tus pujas.',
      'Si no lo has pedido tú, ponte en contacto con la organización cuanto antes.',
    ],
  },
}

export function composeAddressNotice(
  to: string,
  language: MailLanguage,
  organisation: string | undefined,
): Mail {
  return { ...layOutMail({ language, organisation, ...texts[language] }), to, fromName: organisation }
}
