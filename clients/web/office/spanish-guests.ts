/** The Spanish texts for swapping paddles and wording invitations. */
export const spanish: Readonly<Record<string, string>> = {
  'Swap two paddles': 'Intercambiar dos paletas',
  'Swap the paddles': 'Intercambiar las paletas',
  'Swapped two paddles': 'Intercambió dos paletas',
  'One paddle': 'Una paleta',
  'The other paddle': 'La otra paleta',
  'For two guests who were handed each other’s paddles. Each keeps the paddle in their hand.':
    'Para dos invitados que recibieron las paletas cambiadas. Cada uno se queda con la que tiene en la mano.',
  'Enter the number of a paddle in this sale.': 'Escribe el número de una paleta de esta venta.',
  'Enter two different numbers.': 'Escribe dos números distintos.',
  'Staff have entered bids or pledges under these numbers. Ask a manager of the sale to swap them.':
    'El personal ha anotado pujas o compromisos con estos números. Pide a un responsable de la venta que los intercambie.',
  'One of the bidders would go over their limit. Raise it first.':
    'Uno de los postores superaría su límite. Súbelo primero.',
  'Something has changed since this list was made, or a bid can no longer move. Go back and look again.':
    'Algo ha cambiado desde que se hizo esta lista, o una puja ya no se puede trasladar. Vuelve atrás y revísala.',
  '{0} now has paddle {1}, and {2} has paddle {3}.':
    '{0} tiene ahora la paleta {1}, y {2} tiene la paleta {3}.',
  '{0} gets paddle {1}, and {2} gets paddle {3}.': '{0} recibe la paleta {1}, y {2} recibe la paleta {3}.',
  'Entered for paddle {0}. Move from {1} to {2}:': 'Anotado para la paleta {0}. Pasar de {1} a {2}:',
  'What each did on their own phone stays theirs, and so do written bids and saved cards. To undo this, swap the paddles again.':
    'Lo que cada uno hizo desde su teléfono sigue siendo suyo, igual que las pujas por escrito y las tarjetas guardadas. Para deshacerlo, vuelve a intercambiar las paletas.',
  'Won lot {0}: {1}': 'Lote {0} ganado: {1}',
  'Leading bid on lot {0}: {1}': 'Mejor puja por el lote {0}: {1}',
  'It stays, because its invoice has a payment or a collected lot.':
    'No se traslada, porque su factura tiene un pago o un lote recogido.',
  'It cannot move while the lot is on stage or paused. Swap after the hammer instead.':
    'No se puede trasladar mientras el lote está en el escenario o en pausa. Haz el intercambio tras la adjudicación.',
  'Add your own words': 'Añadir tus propias palabras',
  'Change your words': 'Cambiar tus palabras',
  'Your words in the invitation': 'Tus palabras en la invitación',
  'Plain text, for every invitation to this sale. {name} and {sale} are filled in. The guest’s paddle, the times and their own link follow.':
    'Texto sin formato, para todas las invitaciones a esta venta. {name} y {sale} se rellenan. Después van la paleta del invitado, el horario y su enlace personal.',
  'To skip the checkout, they then tap “Save a card”.':
    'Para no pasar por caja, después pulsa «Guardar una tarjeta».',
}
