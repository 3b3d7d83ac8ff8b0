/** Spanish for the marketplace page. */
export const spanish: Readonly<Record<string, string>> = {
  'Failing, and will be retried: {0}': 'Falla, y se reintentará: {0}',
  'Bidders appear here when they ask for a paddle.': 'Los postores aparecen aquí cuando piden una paleta.',
  'Lower the price': 'Bajar el precio',
  'Stop vouching': 'Retirar el aval',
  'This seller lists lots and sells them to online bidders. To let a saleroom take floor bids and enter results, vouch for it.':
    'Este vendedor publica lotes y los vende a postores en línea. Para que una sala acepte pujas presenciales e introduzca resultados, aválala.',
  Vouch: 'Avalar',
  'Vouch for this seller': 'Avalar a este vendedor',
  'Vouch for {0}? They and their staff can then add people, bid for them and enter results, and so could find a hidden maximum.':
    '¿Avalar a {0}? Este vendedor y su personal podrán añadir personas, pujar por ellas e introducir resultados, y así podrían averiguar un máximo oculto.',
  'You have vouched for this seller, so they can run a saleroom. Only operators record its money.':
    'Has avalado a este vendedor, así que puede llevar una sala de subastas. Solo los operadores registran su dinero.',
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
