/** The Spanish texts of a sale's kind, cover picture, video and increments. */
export const spanish: Readonly<Record<string, string>> = {
  'Buyer’s premium from {0} (%)': 'Comisión del comprador desde {0} (%)',
  'This sale has these charges. You can change them under “More options”.':
    'Este remate tiene estos cargos. Puedes cambiarlos en «Más opciones».',
  'A new sale is a draft. Only staff see it until you publish it.':
    'Un remate nuevo es un borrador. Solo lo ve el personal hasta que lo publiques.',
  'From ({0})': 'Desde ({0})',
  Increment: 'Incremento',
  'Add a row': 'Añadir una fila',
  'All lots close at this time.': 'Todos los lotes cierran a esta hora.',
  'An auctioneer calls each lot, and takes bids from the room, by telephone and online.':
    'Un subastador anuncia cada lote y recibe pujas de la sala, por teléfono y en línea.',
  'An increment is an amount, or a percentage such as 10%.':
    'Un incremento es un importe o un porcentaje, como 10%.',
  'Another row starts at this price.': 'Otra fila empieza en este precio.',
  'Bidders can leave bids from when you publish. Each lot opens when the auctioneer calls it.':
    'Los postores pueden dejar pujas por anticipado desde que publiques. Cada lote se abre cuando el subastador lo anuncia.',
  'Change the increments': 'Cambiar los incrementos',
  'Cover picture': 'Foto de portada',
  'Enter a public address that starts with https:// or http://.':
    'Escribe una dirección pública que empiece por https:// o http://.',
  'Enter an increment above zero.': 'Escribe un incremento mayor que cero.',
  'For a gala or fundraiser. Guests bid from their phones, and all lots close together.':
    'Para una gala o un evento benéfico. Los invitados pujan desde el teléfono y todos los lotes cierran a la vez.',
  'from {0}': 'desde {0}',
  'How much each bid must add to the price.': 'Cuánto debe subir el precio con cada puja.',
  Increments: 'Incrementos',
  'Online bidding over several days. The lots close one after another.':
    'Pujas en línea durante varios días. Los lotes cierran uno tras otro.',
  'Remove the picture': 'Quitar la foto',
  'Row {0}': 'Fila {0}',
  'Sale starts': 'Inicio del remate',
  'Shown at the top of the sale’s page, and when someone shares its link.':
    'Aparece al principio de la página del remate y cuando alguien comparte su enlace.',
  'Silent auction': 'Subasta silenciosa',
  'The lowest row must start at 0.': 'La fila más baja debe empezar en 0.',
  'The standard increments apply.': 'Se aplican los incrementos habituales.',
  'The WHEP or HLS (.m3u8) address from your streaming service. Online bidders see the video beside the bid button.':
    'La dirección WHEP o HLS (.m3u8) de tu servicio de transmisión. Los postores en línea ven el vídeo junto al botón de pujar.',
  'This cannot change once the sale has lots.': 'Esto no se puede cambiar cuando el remate ya tiene lotes.',
  'A change applies only to lots that have no bids yet.':
    'Un cambio solo afecta a los lotes que aún no tienen pujas.',
  'A late bid extends only its own lot': 'Una puja tardía prolonga solo su lote',
  'Otherwise it delays all later lots too. To keep a few lots open together, fill in their “Closes with”.':
    'Si no, retrasa también todos los lotes siguientes. Para que varios lotes sigan abiertos juntos, rellene su «Cierra con».',
  'The place and the hours. Winners see this with their lots and on their invoices.':
    'El lugar y el horario. Los ganadores lo ven con sus lotes y en sus facturas.',
  'Bidders must give an e-mail address to register':
    'Los postores deben dar un correo electrónico para registrarse',
  'Closes with': 'Cierra con',
  '“Closes with” takes lots of this sale, as in 12 or 12-14, or a short name that starts with a letter.':
    '«Cierra con» admite lotes de esta subasta, como 12 o 12-14, o un nombre corto que empiece por una letra.',
  'At most {0} lots can close together.': 'Pueden cerrar juntos {0} lotes como máximo.',
  'Other lots, as in 12-14, or a name that they share. They close with the last of them, and a late bid extends them all.':
    'Otros lotes, como 12-14, o un nombre que compartan. Cierran con el último de ellos, y una puja tardía los prolonga todos.',
  'It now closes together with lot {0}.': 'Ahora cierra junto con el lote {0}.',
  'Timed auction': 'Subasta por tiempo',
  'Use the standard increments': 'Usar los incrementos habituales',
  'Use up to {0} rows.': 'Usa hasta {0} filas.',
  'Video address': 'Dirección del vídeo',
  '{0}: from': '{0}: desde',
  '{0}: increment': '{0}: incremento',
  'Show this to everybody before the sale': 'Mostrarlo a todos antes del remate',
  'The pickup does not move. Check it under “Edit details”: {0}':
    'La recogida no cambia. Revísala en los datos del remate: {0}',
  'Not copied: {0}': 'No se copia: {0}',
  'Check the places and dates': 'Revisa los lugares y las fechas',
  'The sale does not say where to collect.': 'El remate no indica dónde recoger.',
  'For example, when and how to pay.': 'Por ejemplo, cuándo y cómo pagar.',
  'Locked, because the sale is published.': 'Bloqueado, porque la venta está publicada.',
  'Live lots show their price until they are called, and bidders hear when they are outbid. Maximums stay secret.':
    'Los lotes en vivo muestran su precio antes de salir a subasta, y se avisa a quien ve superada su puja. Los máximos siguen siendo secretos.',
  'Bids that are left on a live lot stay secret until the auctioneer calls it.':
    'Las pujas que se dejan por un lote en vivo son secretas hasta que sale a subasta.',
}
