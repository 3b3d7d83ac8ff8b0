/** The Spanish texts of invitations, and of the choice between people who share an address. */
export const spanish: Readonly<Record<string, string>> = {
  'For developers: webhooks': 'Para desarrolladores: webhooks',
  'Who are you?': '¿Quién eres?',
  'Lots that wait on this device: {0}. To send them, sign in as staff and open the office.':
    'Lotes que esperan en este dispositivo: {0}. Para enviarlos, inicia sesión como personal y abre la oficina.',
  'On this device': 'En este dispositivo',
  'On the guest list': 'En la lista de invitados',
  'Entered by a seller, who will see your contact details if you tick this':
    'Lo registró un vendedor, que verá tus datos de contacto si lo marcas',
  'Paddle {0} in {1}': 'Paleta {0} en {1}',
  'Has bids, purchases or a saved card': 'Tiene pujas, compras o una tarjeta guardada',
  'Tick your name.': 'Marca tu nombre.',
  'Are these all you: {0}? They become one account with one bill. This cannot be undone.':
    '¿Eres todas estas personas: {0}? Pasarán a ser una cuenta con una sola factura. No se puede deshacer.',
  'Yes, they are all me': 'Sí, todas soy yo',
  'This has expired. Close it, and ask for a new code.': 'Esto ha caducado. Ciérralo y pide un código nuevo.',
  'That is me': 'Soy yo',
  'Tick only your own name. If you are listed more than once, tick each.':
    'Marca solo tu nombre. Si apareces más de una vez, márcalas todas.',
  'Not listed? Close this and create an account. Several people can share an address.':
    '¿No apareces? Cierra esto y crea una cuenta. Varias personas pueden compartir una dirección.',
  'Invitation for {0}': 'Invitación para {0}',
  'This invitation no longer works. Sign in with your e-mail address.':
    'Esta invitación ya no funciona. Inicia sesión con tu dirección de correo.',
  'Continue as {0}': 'Continuar como {0}',
  'This invitation has been used on another device. If that was not you, sign the other devices out in the next step.':
    'Esta invitación se ha usado en otro dispositivo. Si no has sido tú, cierra las demás sesiones en el siguiente paso.',
  'Your account is ready. You do not need to register.': 'Tu cuenta está lista. No necesitas registrarte.',
  'To sign in here, we will send a code to {0}.': 'Para entrar aquí, te enviaremos un código a {0}.',
  'This replaces the account that is signed in on this device.':
    'Esto sustituye a la cuenta que está abierta en este dispositivo.',
  'Not {0}? Close this and register under your own name.':
    '¿No eres {0}? Cierra esto y regístrate con tu nombre.',
  'End my sessions on all other devices': 'Cerrar mis sesiones en los demás dispositivos',
  'Sign out my other devices': 'Cerrar sesión en mis otros dispositivos',
  'Sign out everywhere except here? Guests whom you checked in stay signed in.':
    '¿Cerrar la sesión en todas partes menos aquí? Los invitados a los que registraste siguen con la sesión abierta.',
  'Sign out on this device': 'Salir en este dispositivo',
  'We cannot send you a code. Ask a member of staff to sign your other devices out.':
    'No podemos enviarte un código. Pide al personal que cierre la sesión en tus otros dispositivos.',
  'No code? Ask a member of staff to sign your other devices out.':
    '¿No llega el código? Pide al personal que cierre la sesión en tus otros dispositivos.',
  'This needs a code for {0}. This device stays signed in, and your bids stand.':
    'Hace falta un código para {0}. Este dispositivo sigue con la sesión abierta, y tus pujas siguen en pie.',
  'The first code for an account always signs its other devices out. They can sign in again with a new code.':
    'El primer código de una cuenta siempre cierra la sesión en sus otros dispositivos. Pueden volver a entrar con un código nuevo.',
  'Your other devices are signed out.': 'Se cerró la sesión en tus otros dispositivos.',
}
