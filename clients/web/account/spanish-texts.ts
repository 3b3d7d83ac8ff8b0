/** Spanish for guests' text messages. */
export const spanish: Readonly<Record<string, string>> = {
  'Texts are on.': 'Los SMS están activados.',
  'Use another number': 'Usar otro número',
  'Turn off texts': 'Desactivar los SMS',
  'Turn on texts': 'Activar los SMS',
  'We text {0} when you are outbid or win.': 'Enviamos un SMS al {0} cuando superan tu puja o ganas.',
  'Our latest text to {0} did not arrive.': 'Nuestro último SMS al {0} no ha llegado.',
  'You agree to automated texts about your bids and bills. You can bid without them. Message frequency varies with your bids. Message and data rates may apply. Reply HELP for help, or STOP to end them.':
    'Aceptas recibir SMS automáticos sobre tus pujas y pagos. Puedes pujar sin ellos. La frecuencia depende de tus pujas. Tu operador puede cobrarlos. Responde HELP para pedir ayuda o STOP para darte de baja.',
  'You replied STOP. To get texts again, reply START to any of them.':
    'Respondiste STOP. Para volver a recibir SMS, responde START a cualquiera de ellos.',
  'We cannot text this number. Enter a mobile number, with its country code if it is from abroad.':
    'No podemos enviar SMS a este número. Escribe un móvil, con su prefijo si es de otro país.',
  'We cannot send texts at the moment. Please tell a member of staff.':
    'Ahora no podemos enviar SMS. Avisa al personal, por favor.',
  'Enter all the digits of the code in the text.': 'Escribe todas las cifras del código del SMS.',
  'This code is wrong or has expired. Check the newest text, or ask for a new code.':
    'Este código es incorrecto o ha caducado. Mira el último SMS o pide otro código.',
  'Look for a text to {0}.': 'Busca un SMS enviado al {0}.',
  'Mobile number': 'Número de móvil',
  'Sign in by text': 'Iniciar sesión por SMS',
  'Use the number on the guest list, or the one that gets your alerts.':
    'Usa el número de la lista de invitados o el que recibe tus avisos.',
  'If this number has an account, a code is on its way.':
    'Si este número tiene una cuenta, recibirá un código.',
  'No text? Ask a member of staff for a QR code that signs you in.':
    '¿No llega el SMS? Pide al personal un código QR para iniciar sesión.',
  'This account signs in by text. If you have not signed in before, ask a member of staff to check your phone number.':
    'En esta cuenta se entra por SMS. Si aún no has entrado nunca, pide al personal que revise tu teléfono.',
  'Confirm this number for signing in': 'Confirmar este número para iniciar sesión',
  'Confirm {0} to sign in with it too.': 'Confirma {0} para iniciar sesión también con esa dirección.',
  'Privacy notice': 'Aviso de privacidad',
  'Terms for texts': 'Condiciones de los SMS',
}
