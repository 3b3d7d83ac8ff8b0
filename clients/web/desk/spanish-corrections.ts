/** The Spanish texts for correcting bids, and for bidding from the book. */
export const spanish: Readonly<Record<string, string>> = {
  'Remove bids…': 'Anular pujas…',
  '{0}, leading': '{0}, va ganando',
  'No paddle has bid on this lot. Retract the room’s bids at the desk.':
    'Ninguna paleta ha pujado por este lote. Anula las pujas de la sala desde la mesa.',
  'Choose whose bids to remove.': 'Elige de quién son las pujas que quieres anular.',
  'Say why the bids are removed.': 'Indica por qué se anulan las pujas.',
  'This person has no bids left on this lot.': 'A esta persona no le quedan pujas en este lote.',
  'The bids were removed.': 'Se han anulado las pujas.',
  'Remove the bids': 'Anular las pujas',
  'Whose bids': 'Pujas de',
  'Also on every other lot of this sale that has not ended':
    'También en los demás lotes de este remate que no han terminado',
  'This removes their bids from every lot of this sale that has not ended.':
    'Se anularán sus pujas en todos los lotes de este remate que no han terminado.',
  'The price is worked out again from the other bids. If the next bidder is blocked or over their limit, their bids are removed too.':
    'El precio se recalcula con las demás pujas. Si el siguiente postor está bloqueado o supera su límite, también se anulan sus pujas.',
  'Removed bids cannot be restored. They stay in the history, struck out.':
    'Las pujas anuladas no se pueden restaurar. Quedan tachadas en el historial.',
  'Also remove their bids on lots that have not ended. This cannot be undone.':
    'Anular también sus pujas en los lotes que no han terminado. No se puede deshacer.',
  'Bid up to {0}': 'Subir hasta {0}',
  'Place the written bid': 'Ejecutar la puja escrita',
  'Release the cover bid': 'Activar la puja de cobertura',
  'Release: this line leads': 'Activar: gana esta línea',
  'Release: another line leads': 'Activar: gana otra línea',
  'Start the lot again': 'Reiniciar el lote',
  'Start lot {0} again? Every bid since it opened is removed for good. Absentee bids stay.':
    '¿Reiniciar el lote {0}? Todas las pujas desde su apertura se anulan definitivamente. Las anticipadas se mantienen.',
  'Another bid has just made it {0}, so yours was not recorded. Repeat it to bid {1}, or first press U to retract the other bid.':
    'Otra puja acaba de subir a {0}, así que la tuya no se ha registrado. Repítela para pujar {1} o pulsa antes U para anular la otra.',
  'Online bids are held. Escape releases them.': 'Las pujas en línea están retenidas. Escape las libera.',
  'The auctioneer is holding bids for a moment. {0}': 'El subastador ha detenido las pujas un momento. {0}',
  'Lot {0} has ended.': 'El lote {0} ha terminado.',
  'Bidding is at {0}.': 'La puja está en {0}.',
  'Optional. It runs only if you release it at the rostrum.':
    'Opcional. Solo se ejecuta si la activas desde el estrado.',
  'This bid has already been placed. You can raise it. For any other change, first use “Remove bids…” on the lot.':
    'Esta puja ya se ha ejecutado. Puedes subirla. Para cualquier otro cambio, usa antes «Anular pujas…» en el lote.',
  'This bid has already been placed. To take it back, use “Remove bids…” on the lot.':
    'Esta puja ya se ha ejecutado. Para retirarla, usa «Anular pujas…» en el lote.',
  'This is final: it cannot be reopened.': 'Es definitivo: no se puede reabrir.',
  'An announcement cannot be taken back.': 'Un anuncio no se puede retirar.',
}
