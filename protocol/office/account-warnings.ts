/**
 * The wording of the warnings that an address gets about its account. They name nobody, because that address may have been a
 * typing error. Source: docs/internals/spec.md WARN1.
 */

const replaced = {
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

const restored = {
  en: {
    subject: 'The e-mail address of your account was restored',
    blocks: [
      'The organiser has undone the change. This address signs you in again, and gets the messages about your bids.',
    ],
  },
  es: {
    subject: 'Se ha restablecido la dirección de correo de tu cuenta',
    blocks: [
      'La organización ha deshecho el cambio. Esta dirección vuelve a servir para iniciar sesión y recibirá los mensajes sobre tus pujas.',
    ],
  },
}

const merged = {
  en: {
    subject: 'Your account was merged with another',
    blocks: [
      'The organiser has joined your account with another one. The two now share their bids, bills and details.',
      'If the other account is not yours, contact the organiser now.',
    ],
  },
  es: {
    subject: 'Tu cuenta se ha fusionado con otra',
    blocks: [
      'La organización ha unido tu cuenta con otra. Ahora comparten pujas, facturas y datos.',
      'Si la otra cuenta no es tuya, ponte en contacto con la organización cuanto antes.',
    ],
  },
}

const postal = {
  en: {
    subject: 'Your postal address was changed',
    blocks: [
      'The postal address of your account was changed while you have an open order. Anything that has not been sent yet will go to the new address.',
      'Please check it on your account page. If you did not ask for this, contact the organiser now.',
    ],
  },
  es: {
    subject: 'Ha cambiado tu dirección postal',
    blocks: [
      'La dirección postal de tu cuenta ha cambiado mientras tienes un pedido abierto. Lo que aún no se haya enviado irá a la nueva dirección.',
      'Compruébala en la página de tu cuenta. Si no lo has pedido tú, ponte en contacto con la organización cuanto antes.',
    ],
  },
}

export const warningWords = { replaced, restored, merged, postal }
export type AccountChange = keyof typeof warningWords
