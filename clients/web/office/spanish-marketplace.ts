/** Spanish for the marketplace page. */
export const spanish: Readonly<Record<string, string>> = {
  'Failing, and will be retried: {0}': 'Falla, y se reintentará: {0}',
  Marketplace: 'Plataforma',
  'No failures': 'Sin fallos',
  'Once there is a fee, sellers appear here with their next listing.':
    'Cuando haya una comisión, los vendedores aparecerán aquí con su próxima publicación.',
  'Owed to sellers': 'Deuda con los vendedores',
  'Percent of the hammer price': 'Porcentaje del precio de remate',
  'Platform fee': 'Comisión de la plataforma',
  'Purchases, invoices, payments, refunds and payouts are posted to the addresses you add here.':
    'Las compras, facturas, pagos, reembolsos y abonos se envían a las direcciones que añadas aquí.',
  'The rest is owed to the independent seller. Leave it empty if you do not collect money for sellers.':
    'El resto se debe al vendedor independiente. Déjalo vacío si no cobras por los vendedores.',
  'This seller has sold nothing yet.': 'Este vendedor aún no ha vendido nada.',
  'Your site checks each delivery with it.': 'Tu sitio verifica con él cada envío.',
  'Webhooks of your site': 'Webhooks de tu sitio',
}
