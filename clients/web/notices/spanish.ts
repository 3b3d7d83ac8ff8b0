/** The Spanish texts of the notices. */
export const spanish: Readonly<Record<string, string>> = {
  'Your bid is still being sent': 'Tu puja aún se está enviando',
  'Your bid may not have arrived. We are checking.':
    'Puede que tu puja no haya llegado. Lo estamos comprobando.',
  'Your bid cannot be confirmed': 'No se puede confirmar tu puja',
  'Your withdrawal is still being sent': 'La retirada de tu puja aún se está enviando',
  'Your withdrawal may not have arrived. We are checking.':
    'Puede que la retirada de tu puja no haya llegado. Lo estamos comprobando.',
  'Your withdrawal was accepted': 'La retirada de tu puja fue aceptada',
  'Your bid was not withdrawn': 'Tu puja no se retiró',
  'Your withdrawal cannot be confirmed': 'No se puede confirmar la retirada de tu puja',
  'This is about an earlier attempt.': 'Se trata de un intento anterior.',
  'When we checked, you had a hidden bid on this lot.':
    'Al comprobarlo, tenías una puja oculta en este lote.',
  'When we checked, you had no bid on this lot.': 'Al comprobarlo, no tenías ninguna puja en este lote.',
  'When we checked, you were in the lead with your bid of {0}.':
    'Al comprobarlo, ibas en cabeza con tu puja de {0}.',
  'When we checked, your bid of {0} had been outbid.': 'Al comprobarlo, tu puja de {0} había sido superada.',
  'When we checked, your bid was {0}.': 'Al comprobarlo, tu puja era de {0}.',
  'No confirmation has arrived. Check the result before you try again.':
    'No ha llegado la confirmación. Comprueba el resultado antes de volver a intentarlo.',
  'This lot takes no bids now, so your bid will not be placed.':
    'Este lote no admite pujas ahora, así que tu puja no se realizará.',
  'Your maximum was not lowered.': 'Tu máximo no se bajó.',
  'Your bid is still being revealed': 'Tu puja aún se está revelando',
  'Reveal it before the deadline, or it does not count.': 'Revélala antes del plazo, o no contará.',
  'Your bid was not revealed': 'Tu puja no se reveló',
  'When we checked, you had a bid of {0} left with our staff.':
    'Al comprobarlo, tenías una puja de {0} encargada a nuestro personal.',
  '{0} the price to': '{0} el precio a',
  'Your bid was accepted': 'Tu puja fue aceptada',
  'Your bid was not placed': 'Tu puja no se realizó',
  'A lot was corrected after you bid': 'Se corrigió un lote después de tu puja',
  'Another bidder is still ahead of you.': 'Otro postor sigue por delante de ti.',
  'The amount just changed, so nothing was sent. Check it and tap again.':
    'El importe acaba de cambiar, así que no se envió nada. Revísalo y vuelve a pulsar.',
  'This button just moved, so nothing was sent. Check it and tap again.':
    'Este botón acaba de moverse, así que no se envió nada. Revísalo y vuelve a pulsar.',
  'This button just changed, so nothing was sent. Check it and tap again.':
    'Este botón acaba de cambiar, así que no se envió nada. Revísalo y vuelve a pulsar.',
  'Your bid came too late, but bidding has been extended. You can bid again.':
    'Tu puja llegó tarde, pero se ha ampliado el plazo. Puedes volver a pujar.',
  '“{0}” is no longer for sale, so your bid does not count.':
    '«{0}» ya no está a la venta, así que tu puja no cuenta.',
  'Dismiss all': 'Descartar todo',
  'Dismiss: {0}': 'Descartar: {0}',
  'Skip to notices': 'Ir a los avisos',
  'Other updates: {0}.': 'Otras novedades: {0}.',
  'Bidding has ended, and you did not win.': 'Las pujas terminaron y no ganaste.',
  'Extended, with {0} left.': 'Plazo ampliado: cierra en {0}.',
  'Last minute, with {0} left.': 'Último minuto: cierra en {0}.',
  'Reopened, so its result no longer counts.': 'Se reabrió, así que su resultado ya no cuenta.',
  Notices: 'Avisos',
  'Show fewer': 'Ver menos',
  'Show {0} more': 'Ver {0} más',
  'Sign in again': 'Volver a entrar',
  'You won at {0}': 'Ganaste por {0}',
  'Your session expired or was ended from another device. Any bids you placed still stand.':
    'Tu sesión caducó o se cerró desde otro dispositivo. Las pujas que hiciste siguen en pie.',
}
