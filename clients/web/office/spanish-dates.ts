/** The Spanish texts for moving a sale to a new date, and for bids and offers that staff enter. */
export const spanish: Readonly<Record<string, string>> = {
  'Change the date': 'Cambiar la fecha',
  'Closing has moved': 'El cierre se ha aplazado',
  'Bids may be missing': 'Pueden faltar pujas',
  'Bidding was interrupted from {0}. Overdue lots: {1}. Lots moved: {2}.':
    'Las pujas se interrumpieron el {0}. Lotes vencidos: {1}. Lotes aplazados: {2}.',
  'The first now closes {0}.': 'El primero cierra ahora el {0}.',
  'The data was restored as of {0}. Lots that were sold after that are for sale again, so enter the results that you know.':
    'Se han restaurado los datos del {0}. Los lotes vendidos después vuelven a estar en venta, así que anota los resultados que conozcas.',
  'Messages to bidders wait until {0}, or until you choose another time.':
    'Los avisos a los postores esperan hasta el {0}, o hasta que elijas otra hora.',
  'Close sooner only if your bidders are still there.': 'Adelanta el cierre solo si tus postores siguen ahí.',
  'Enter known results': 'Anotar resultados conocidos',
  'Lots that now close sooner: {0}. You can still extend them.':
    'Lotes que ahora cierran antes: {0}. Aún puedes prorrogarlos.',
  'Close as planned: {0}': 'Cerrar según lo previsto: {0}',
  'Close in ten minutes': 'Cerrar en diez minutos',
  'Changed the date': 'Cambió la fecha',
  '{0} starts': 'Inicio de {0}',
  '{0} closes': 'Cierre de {0}',
  'Resume the sale first. Otherwise the pause would be added to the new date.':
    'Reanuda primero el remate. Si no, la pausa se sumaría a la nueva fecha.',
  'The sale is now on {0}. Its page has the new times. All bids still count.':
    'El remate será ahora el {0}. Su página tiene los nuevos horarios. Todas las pujas siguen vigentes.',
  'There are bids, so the sale can only go back as far as a date that it had before. Bidders must get as much notice as the later date has stood, up to a day.':
    'Ya hay pujas, así que el remate solo puede volver hasta una fecha que tuvo antes. Los postores deben tener tanto aviso como tiempo estuvo vigente la fecha posterior, hasta un día.',
  'Choose a new date or time.': 'Elige otra fecha u otra hora.',
  'The sale has its new date, but these lots keep their times: {0}.':
    'El remate tiene su nueva fecha, pero estos lotes conservan sus horarios: {0}.',
  'The sale has its new date.': 'El remate tiene su nueva fecha.',
  'The guests could not be told. Use “Announce” to try again.':
    'No se pudo avisar a los invitados. Usa «Anunciar» para intentarlo de nuevo.',
  'Move the sale': 'Mover el remate',
  'All sections and lots move with it, by the clocks in {0}. Bids stay, and open lots stay open.':
    'Todas las secciones y los lotes se mueven con ella, según la hora de {0}. Las pujas se conservan y los lotes abiertos siguen abiertos.',
  'Move the opening, sections and lots with the new date':
    'Mover la apertura, las secciones y los lotes con la nueva fecha',
  'Tell the guests': 'Avisar a los invitados',
  'This e-mails your words to every guest, and cannot be taken back. Guests who were invited or have signed in also get the new times, if these move by an hour or more.':
    'Esto envía tu mensaje por correo a todos los invitados y no se puede deshacer. Quienes recibieron invitación o iniciaron sesión reciben además los nuevos horarios, si cambian una hora o más.',
  'E-mail is not set up, so only guests who open the sale in the next ten minutes see your words.':
    'El correo no está configurado, así que solo verán tu mensaje quienes abran el remate en los próximos diez minutos.',
  'Price to offer': 'Precio que se ofrece',
  'Bid up to {0} on “{1}” for paddle {2}?': '¿Pujar hasta {0} por «{1}» con la paleta {2}?',
  'This guest has already left a higher maximum.': 'Esta persona ya dejó una puja máxima más alta.',
  'The next bid is {0}.': 'La siguiente puja es {0}.',
  'This lot takes no maximum bids.': 'Este lote no admite pujas máximas.',
  'Paddle {0} bids up to {1}.': 'La paleta {0} puja hasta {1}.',
  'The guest bids only as much as it takes to lead, up to this.':
    'Solo se puja lo necesario para ir ganando, hasta este importe.',
  'This is the guest’s maximum': 'Es su puja máxima',
}
