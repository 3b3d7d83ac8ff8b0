/** The Spanish texts of the notices. */
export const spanish: Readonly<Record<string, string>> = {
  'Your bid is still being sent': 'Tu puja aún se está enviando',
  'Your bid may not have arrived. Check the lot and bid again.':
    'Puede que tu puja no haya llegado. Revisa el lote y vuelve a pujar.',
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
