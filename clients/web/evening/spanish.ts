/** Spanish for sections, announcements and the page that runs the evening. */
export const spanish: Readonly<Record<string, string>> = {
  'Demo: nothing here is really sold.': 'Demostración: aquí no se vende nada de verdad.',
  'A late bid extends all lots of this section':
    'Una puja de última hora prolonga todos los lotes de esta sección',
  'A section was removed.': 'Se quitó una sección.',
  'A spreadsheet can name each lot’s section in a column called “Section”.':
    'Una hoja de cálculo puede indicar la sección de cada lote en una columna llamada «Sección».',
  'Add a section': 'Añadir una sección',
  'Add this section to the sale first, or use one of these: {0}.':
    'Añade primero esta sección al remate o usa una de estas: {0}.',
  'After a bid, a lot can move only to a section of the same kind that closes no earlier.':
    'Tras una puja, un lote solo puede pasar a una sección del mismo tipo que no cierre antes.',
  'Also send it by e-mail': 'Enviarlo también por correo',
  'Bidding is over': 'Pujas cerradas',
  'Close everything': 'Cerrar todo',
  'Current lot': 'Lote actual',
  'E-mail “{0}”? In a practice sale, only staff get e-mail.':
    '¿Enviar «{0}» por correo? En un ensayo, solo el personal recibe correos.',
  'E-mail “{0}” to every guest? An e-mail cannot be taken back.':
    '¿Enviar «{0}» por correo a todos los invitados? Un correo no se puede retirar.',
  'End the bidding on lot {0} before its time?': '¿Cerrar las pujas del lote {0} antes de su hora?',
  Extend: 'Prolongar',
  'For example: 1-20, 25': 'Por ejemplo: 1-20, 25',
  'Got it': 'Entendido',
  'Kind of section': 'Tipo de sección',
  'Live auction': 'Subasta en vivo',
  'Lots to move here': 'Lotes que pasan aquí',
  'On screen now: {0}': 'Ahora en pantalla: {0}',
  'Open the projector': 'Abrir el proyector',
  'Other lots': 'Otros lotes',
  'Phones and the projector show it for ten minutes.':
    'Los móviles y el proyector lo muestran durante diez minutos.',
  'Publish the sale to run it from this page.': 'Publica el remate para dirigirlo desde esta página.',
  'Remove the section “{0}”? Its lots stay in the sale.':
    '¿Quitar la sección «{0}»? Sus lotes siguen en el remate.',
  'Run the sale': 'Dirigir el remate',
  Sections: 'Secciones',
  Section: 'Sección',
  'Show all sections': 'Mostrar todas las secciones',
  'Silent and live auction': 'Subasta silenciosa y en vivo',
  'Switched the projector': 'Cambió el proyector',
  'Take bids from phones too': 'Aceptar también pujas desde el móvil',
  'Take it down': 'Retirarlo',
  'Tell everyone': 'Avisar a todos',
  'The projector shows': 'El proyector muestra',
  'The section is saved, but these lots did not move: {0}.':
    'La sección se guardó, pero estos lotes no se movieron: {0}.',
  'This section still has lots on sale. Move them or close it first.':
    'Esta sección aún tiene lotes en venta. Muévelos o ciérrala primero.',
  'Took an announcement down': 'Retiró un anuncio',
  'Use sections for tables that close in turn, lots sold from the stage, or the days of a sale.':
    'Usa secciones para mesas que cierran por turnos, lotes que se venden en el escenario o los días de un remate.',
  'Write the announcement first.': 'Escribe primero el anuncio.',
  '{0} of {1} lots closed': '{0} de {1} lotes cerrados',
  '“{0}” is not a lot of this sale, or a range between two of its lots.':
    '«{0}» no es un lote de este remate ni un intervalo entre dos de sus lotes.',
}
