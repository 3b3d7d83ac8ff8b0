/** Spanish for downloads and for the organisation's details on documents. */
export const spanish: Readonly<Record<string, string>> = {
  'Address on invoices': 'Dirección en las facturas',
  'An e-mail address. It is printed on invoices.': 'Una dirección de correo. Aparece en las facturas.',
  'Bank details, or where and when to pay. Buyers see this with an unpaid invoice.':
    'Datos bancarios, o dónde y cuándo pagar. Los compradores lo ven junto a una factura pendiente.',
  'Consignor’s statement': 'Estado de cuenta del consignante',
  'Offer of a lot': 'Oferta de un lote',
  'Contact for buyers': 'Contacto para compradores',
  'E-mail, invoices and accounts use this zone.':
    'Los correos, las facturas y la contabilidad usan esta zona.',
  'How to pay': 'Cómo pagar',
  'Tax or charity number': 'Número de identificación fiscal',
  'The PDF shows boxes instead of {0}. The server needs a font for these characters (MARTILLO_PDF_FONTS).':
    'El PDF muestra recuadros en lugar de {0}. El servidor necesita una fuente para estos caracteres (MARTILLO_PDF_FONTS).',
}
