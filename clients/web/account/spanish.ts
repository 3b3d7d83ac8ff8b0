/** The Spanish texts of registration, sign-in and the account page. */
export const spanish: Readonly<Record<string, string>> = {
  'Left with our staff: {0}': 'Encargada a nuestro personal: {0}',
  'Bids and bills': 'Pujas y cuentas',
  'A new code was requested.': 'Has pedido un código nuevo.',
  'Sign in on this device? The link works only once.':
    '¿Entrar en este dispositivo? El enlace solo sirve una vez.',
  'Already registered or invited?': '¿Ya tienes cuenta o invitación?',
  'Already registered or invited? Ask a member of staff for a QR code that signs you in with your paddle and bids.':
    '¿Ya tienes cuenta o invitación? Pide al personal un código QR para entrar con tu paleta y tus pujas.',
  Code: 'Código',
  Confirm: 'Confirmar',
  'Confirm your e-mail': 'Confirma tu correo',
  'Confirm your e-mail to get alerts.': 'Confirma tu correo para recibir avisos.',
  'Contact details': 'Datos de contacto',
  'Create an account': 'Crear una cuenta',
  'E-mail': 'Correo electrónico',
  'E-mail alerts are off. You still get sign-in codes and invoices.':
    'Los avisos por correo están desactivados. Seguirás recibiendo los códigos de acceso y las facturas.',
  'This address also belongs to a member of staff. Sign in as staff instead of as a bidder?':
    'Esta dirección también es de un miembro del personal. ¿Entrar como personal en lugar de como postor?',
  'Sign in as staff': 'Entrar como personal',
  'Enter a phone number such as +1 202 555 0143.': 'Escribe un teléfono como +34 612 345 678.',
  'Enter a postal address of up to 500 characters.': 'Escribe una dirección postal de hasta 500 caracteres.',
  'Enter all the digits of the code in the e-mail.': 'Escribe todos los dígitos del código del correo.',
  'Enter an e-mail address such as name@example.com.': 'Escribe un correo como nombre@example.com.',
  'Enter code': 'Poner el código',
  'Erase my account': 'Borrar mi cuenta',
  'Erase permanently': 'Borrar para siempre',
  'Erase your account?': '¿Borrar tu cuenta?',
  'Export my data': 'Exportar mis datos',
  'First time here?': '¿Es tu primera vez?',
  'If this address has an account, a code is on its way.':
    'Si hay una cuenta con este correo, el código está en camino.',
  'Look in the inbox of {0}, and in its spam folder.':
    'Busca en la bandeja de entrada de {0} y en el correo no deseado.',
  'More options': 'Más opciones',
  'No access to your e-mail? Ask a member of staff for a QR code that signs you in.':
    '¿No puedes abrir tu correo? Pide al personal un código QR para entrar.',
  Notifications: 'Notificaciones',
  'Only the organisers see your name and contact details. Other bidders see a number.':
    'Solo la organización ve tu nombre y tus datos de contacto. Los demás postores ven un número.',
  Phone: 'Teléfono',
  'Postal address': 'Dirección postal',
  'Save contact details': 'Guardar los datos de contacto',
  'Send a new code': 'Enviar otro código',
  'Send me a code': 'Enviarme un código',
  'Sign in with e-mail': 'Entrar con el correo',
  'This code is wrong or has expired. Check the newest e-mail, or ask for a new code.':
    'El código es incorrecto o ha caducado. Mira el correo más reciente o pide otro código.',
  'To get back to your paddle and bids, you will have to ask a member of staff for a QR code. Sign out?':
    'Para recuperar tu paleta y tus pujas tendrás que pedir un código QR al personal. ¿Quieres salir?',
  'To sign in again, you will need a new sign-in link. Sign out?':
    'Para volver a entrar necesitarás un enlace de acceso nuevo. ¿Quieres salir?',
  'Too many codes were requested. Use the newest one, try again later, or ask a member of staff.':
    'Se han pedido demasiados códigos. Usa el más reciente, inténtalo más tarde o habla con el personal.',
  'Turn off e-mail alerts': 'Desactivar los avisos por correo',
  'Turn on e-mail alerts': 'Activar los avisos por correo',
  'Use another address': 'Usar otro correo',
  'We e-mail you when you are outbid or win, and when a lot that you watch is closing.':
    'Te escribimos si superan tu puja, si ganas y cuando va a cerrar un lote que sigues.',
  'Welcome, {0}.': 'Te damos la bienvenida, {0}.',
  'You have not confirmed {0}. If that address is wrong, you will need a member of staff to sign in again. Sign out?':
    'No has confirmado {0}. Si ese correo es incorrecto, necesitarás la ayuda del personal para volver a entrar. ¿Quieres salir?',
  'Your account has been erased.': 'Tu cuenta se ha borrado.',
  'Bids still stand, and stay on record without a name.':
    'Las pujas siguen en pie y quedan registradas sin nombre.',
  'An invoice keeps the name and postal address for the legal period, and loses the e-mail address and phone number.':
    'Una factura conserva el nombre y la dirección postal durante el plazo legal, y pierde el correo y el teléfono.',
  'Issued invoices keep the name and postal address until {0}, and lose the e-mail address and phone number.':
    'Las facturas emitidas conservan el nombre y la dirección postal hasta el {0}, y pierden el correo y el teléfono.',
  'Something is still unpaid or undelivered, so the organisers keep the name and contact details until it is settled.':
    'Queda algo por pagar o entregar, así que los organizadores conservan el nombre y los datos de contacto hasta que se resuelva.',
  'If a bid still wins, the organisers keep the name and contact details until the purchase is settled.':
    'Si una puja aún gana, los organizadores conservan el nombre y los datos de contacto hasta que se liquide la compra.',
  'Your data': 'Tus datos',
  'Your e-mail address is confirmed.': 'Tu correo está confirmado.',
  'Your name, contact details and watch list are erased, and you get no more messages. You cannot undo this or sign in again.':
    'Se borran tu nombre, tus datos de contacto y los lotes que sigues, y no recibirás más mensajes. No podrás deshacerlo ni volver a entrar.',
  '{0} is not confirmed yet, so it gets no alerts.': '{0} aún no está confirmado, así que no recibe avisos.',
  Watching: 'Lo sigues',
}
