/** Spanish for invoices and offers, as buyers see them. */
export const spanish: Readonly<Record<string, string>> = {
  'Your invoices': 'Tus facturas',
  'Invoice {0}': 'Factura {0}',
  'Still to pay': 'Pendiente de pago',
  'Under review': 'En revisión',
  'Under review, not due now': 'En revisión, no se debe por ahora',
  '{0} is under review by the organiser, and is not due now.':
    'La organización está revisando {0}, que no se debe por ahora.',
  'Carried over': 'Traspasado',
  'Carried over to the next invoice': 'Traspasado a la próxima factura',
  'Offer after the sale': 'Oferta posterior al remate',
  'Purchase confirmed. Your invoice will appear on your account page.':
    'Compra confirmada. Tu factura aparecerá en la página de tu cuenta.',
  'The price is {0} before charges and tax.': 'El precio es de {0} sin cargos ni impuestos.',
  'This invoice does not exist, or belongs to another account.':
    'Esta factura no existe o es de otra cuenta.',
  'You have paid more than you owe. Ask the organiser for your refund.':
    'Has pagado más de lo que debes. Pide tu reembolso a la organización.',
  'Pay at the checkout desk, or ask the organisers how to pay.':
    'Paga en la caja o pregunta a la organización cómo pagar.',
  'Quote {0} when you pay. This page shows your payment once it has been recorded.':
    'Indica {0} al pagar. Esta página mostrará tu pago cuando quede registrado.',
  'Collected {0}': 'Retirado el {0}',
  Credited: 'Con nota de crédito',
  'Credit note {0}': 'Nota de crédito {0}',
  'Refund due': 'Reembolso pendiente',
  'Receipt (PDF)': 'Recibo (PDF)',
  'Invoice (PDF)': 'Factura (PDF)',
  Issued: 'Fecha de emisión',
  'Issued by': 'Emisor',
  Supplier: 'Proveedor',
  'Issued to': 'Destinatario',
  'Not paid': 'Sin pagar',
  'Partly paid': 'Pago parcial',
  Cash: 'Efectivo',
  Cheque: 'Cheque',
  Transfer: 'Transferencia',
  Card: 'Tarjeta',
  'Moved between invoices': 'Traspaso entre facturas',
  Shipping: 'Envío',
  Donation: 'Donación',
  Discount: 'Descuento',
  Other: 'Otro',
  'Purchase cancelled': 'Compra anulada',
  'You bought this lot': 'Has comprado este lote',
  'View your invoice': 'Ver tu factura',
  'This lot is no longer yours. Ask the seller if you have questions.':
    'Este lote ya no es tuyo. Si tienes dudas, pregunta al vendedor.',
  'Invoice not found.': 'No se encontró la factura.',
  'The amount owed has changed.': 'El importe pendiente ha cambiado.',
  'That is more than the amount owed.': 'Eso supera el importe pendiente.',
}
