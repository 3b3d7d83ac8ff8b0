/** The Spanish texts of the question how to reach a bidder. */
export const spanish: Readonly<Record<string, string>> = {
  Alerts: 'Avisos',
  'How can we reach you?': '¿Cómo podemos avisarte?',
  'Get an alert if someone bids higher.': 'Recibe un aviso si alguien puja más.',
  'Get alerts': 'Recibir avisos',
  'No, thanks': 'No, gracias',
  'We tell you when you are outbid or win, even while this page is closed.':
    'Te avisamos cuando superen tu puja o ganes, aunque esta página esté cerrada.',
  'Text me': 'Por SMS',
  'E-mail me': 'Por correo',
  'Notifications are on for this device.': 'Las notificaciones están activadas en este dispositivo.',
  'Notify me on this device': 'Avisarme en este dispositivo',
  'This lot is open for bids again': 'Se puede volver a pujar por este lote',
  'This lot is no longer for sale': 'Este lote ya no está a la venta',
  'Once confirmed, it signs you in on another device, and tells you when you are outbid or win.':
    'Una vez confirmado, sirve para entrar desde otro dispositivo y para avisarte si superan tu puja o si ganas.',
  'E-mail alerts begin once you have confirmed your address.':
    'Los avisos por correo empiezan cuando confirmes tu dirección.',
  'Our latest e-mail to you did not arrive. Please check your address.':
    'Nuestro último correo no te llegó. Revisa tu dirección.',
  'New matches appear on this page.': 'Las nuevas coincidencias aparecen en esta página.',
  'This invitation no longer works. Please ask a member of staff.':
    'Esta invitación ya no funciona. Consulta al personal.',
  'Bidders who get e-mail alerts are told.': 'Se avisa a los postores que reciben avisos por correo.',
  'Paused when access was revoked: {0}': 'En pausa desde que se revocó el acceso: {0}',
}
