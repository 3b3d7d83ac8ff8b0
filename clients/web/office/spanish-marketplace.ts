/** Spanish for the marketplace page. */
export const spanish: Readonly<Record<string, string>> = {
  'Stuck event': 'Evento atascado',
  'Skip event': 'Omitir el evento',
  'Skip this event? Your site will never get it.': '¿Omitir este evento? Tu sitio no lo recibirá nunca.',
  'These events are being retried. Later events of the same sale wait for them.':
    'Estos eventos se están reintentando. Los eventos posteriores de la misma venta los esperan.',
  'Failing, and will be retried: {0}': 'Falla, y se reintentará: {0}',
  'Bidders appear here when they ask for a paddle.': 'Los postores aparecen aquí cuando piden una paleta.',
  'Lower the price': 'Bajar el precio',
  'Stop vouching': 'Retirar el aval',
  Vouch: 'Avalar',
  Sellers: 'Vendedores',
  'Stop vouching for {0}? They and their staff can no longer add or check in guests, enter floor bids or enter results. Guests who signed in with a link from the door of their sales are signed out.':
    '¿Retirar el aval a {0}? Este vendedor y su personal ya no podrán añadir ni registrar invitados, ni introducir pujas presenciales o resultados. Se cierra la sesión de quienes entraron con un enlace de la puerta de sus ventas.',
  'Their live sale “{0}” is in progress.': 'Su venta en vivo «{0}» está en curso.',
  'Vouched for': 'Avalado',
  Independent: 'Independiente',
  'Independent. Counted as staff before the upgrade':
    'Independiente. Contaba como personal antes de la actualización',
  'Independent. Existing sales keep the powers of staff until {0}':
    'Independiente. Sus ventas existentes conservan los permisos del personal hasta {0}',
  'Sellers who are neither operators nor invited staff appear here with their first listing.':
    'Los vendedores que no son operadores ni personal invitado aparecen aquí con su primera publicación.',
  'An independent seller lists lots and sells them to online bidders. Vouch for your own people, and for a saleroom that takes floor bids.':
    'Un vendedor independiente publica lotes y los vende a postores en línea. Avala a tu propia gente y a las salas que aceptan pujas presenciales.',
  'Id of a seller who has not listed yet': 'Identificador de un vendedor que aún no ha publicado',
  'The id is in the error message that they get.':
    'El identificador figura en el mensaje de error que recibe.',
  'These sellers no longer count as staff: {0}. Their existing sales keep their powers until {1}. Vouch for those who are your own people.':
    'Estos vendedores ya no cuentan como personal: {0}. Sus ventas existentes conservan sus permisos hasta {1}. Avala a los que sean de tu equipo.',
  'This change could make a bid cost more. It voids the sealed or absentee bids that may have been left on the lots concerned.':
    'Este cambio podría encarecer una puja. Anula las pujas cerradas o en ausencia que pueda haber en los lotes afectados.',
  'It also deletes the written bids on these lots: {0}.':
    'También elimina las pujas por escrito de estos lotes: {0}.',
  'Some of these lots have written bids, and this change deletes them. A clerk would have to enter them again.':
    'Algunos de estos lotes tienen pujas por escrito, y este cambio las elimina. Habría que introducirlas de nuevo.',
  'Delete the written bids': 'Eliminar las pujas por escrito',
  'The section is saved, but the lots with written bids did not move.':
    'La sección se ha guardado, pero los lotes con pujas por escrito no se han movido.',
  'Someone has just entered a written bid on this lot. Import again.':
    'Alguien acaba de introducir una puja por escrito en este lote. Vuelve a importar.',
  'Save and void the bids': 'Guardar y anular las pujas',
  'This lot has bids, so its reserve can only be removed.':
    'Este lote tiene pujas, así que su reserva solo se puede quitar.',
  'This lot has bids. You can correct its text and pictures, and remove its reserve.':
    'Este lote tiene pujas. Puedes corregir su texto y sus imágenes, y quitar su reserva.',
  'There is no sign-in link: {0}.': 'No hay enlace de acceso: {0}.',
  'Vouch for this seller': 'Avalar a este vendedor',
  'Vouch for {0}? They and their staff can then add people, bid for them and enter results, and so could find a hidden maximum. Without a platform fee, they also handle money and saved cards.':
    '¿Avalar a {0}? Este vendedor y su personal podrán añadir personas, pujar por ellas e introducir resultados, y así podrían averiguar un máximo oculto. Sin comisión de la plataforma, también manejan el dinero y las tarjetas guardadas.',
  Marketplace: 'Plataforma',
  'No failures': 'Sin fallos',
  'Once there is a fee, sellers appear here with their next listing.':
    'Cuando haya una comisión, los vendedores aparecerán aquí con su próxima publicación.',
  'Owed to sellers': 'Deuda con los vendedores',
  'Percent of the hammer price': 'Porcentaje del precio de remate',
  'Platform fee': 'Comisión de la plataforma',
  'Purchases, invoices, payments, refunds and payouts are posted to the addresses you add here.':
    'Las compras, facturas, pagos, reembolsos y pagos a consignantes se envían a las direcciones que añadas aquí.',
  'The rest is owed to the independent seller. Leave it empty if you do not collect money for sellers.':
    'El resto se debe al vendedor independiente. Déjalo vacío si no cobras por los vendedores.',
  'Nothing has been sold under the platform fee. Listings from before the fee may be missing here.':
    'No se ha vendido nada con la comisión de la plataforma. Aquí pueden faltar publicaciones anteriores a la comisión.',
  'The fee applies to later listings. An earlier listing owes its seller nothing, unless that seller is listed below before it sells. Once an auction or a sale has sold something, its fee is final.':
    'La comisión se aplica a las publicaciones posteriores. Por una anterior no se debe nada al vendedor, salvo que figure abajo antes de que se venda. Cuando una subasta o una venta ha vendido algo, su comisión es definitiva.',
  'Your site checks each delivery with it.': 'Tu sitio verifica con él cada envío.',
  'Webhooks of your site': 'Webhooks de tu sitio',
}
