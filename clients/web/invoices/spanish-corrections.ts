/** Spanish for undone payments, credits on a line and reissued invoices. */
export const spanish: Readonly<Record<string, string>> = {
  '{0} after credits and discounts': '{0} tras abonos y descuentos',
  'Written off': 'Incobrable',
  'Changed what is written off': 'Cambió lo que se da por incobrable',
  'Lost or broken': 'Perdido o roto',
  '{0} (never sent to the card)': '{0} (nunca se envió a la tarjeta)',
  '{0} per lot, plus tax': '{0} por lote, más impuestos',
  'Paid on {0}': 'Pagado el {0}',
  'Received on {0}': 'Recibido el {0}',
  Replaces: 'Sustituye a',
  'Replaced by': 'Sustituida por',
  'Keyed by mistake': 'Registrado por error',
  'Undid a payout': 'Deshizo un pago a un consignante',
  Bounced: 'Devuelto por el banco',
  'Moved to another invoice': 'Trasladado a otra factura',
  'Only a refund takes a charge back.': 'Un cobro solo se revierte con un reembolso.',
  'Until then, it is credit towards this buyer’s next invoice in the sale.':
    'Hasta entonces, es saldo a favor para la siguiente factura de este comprador en el remate.',
  'An issued invoice can only be credited or reissued.':
    'Una factura emitida solo se puede abonar o reemitir.',
  Correct: 'Corregir',
  'Several people match. Enter the paddle number.': 'Coinciden varias personas. Escribe el número de paleta.',
  'Move {0} to {1}, who owes {2}?': '¿Trasladar {0} a {1}, que debe {2}?',
  'The rest is kept as credit.': 'El resto queda como saldo a favor.',
  'Move payment': 'Trasladar el pago',
  'It will no longer count for this buyer, and no money is sent. If you undo it wrongly, record it again.':
    'Dejará de contar para este comprador y no se envía dinero. Si lo anulas por error, regístralo de nuevo.',
  'This payment covers several invoices, and is taken off all of them.':
    'Este pago cubre varias facturas y se quita de todas.',
  'What happened?': '¿Qué ha pasado?',
  'It was keyed by mistake': 'Se registró por error',
  'It belongs to another buyer': 'Es de otro comprador',
  'It bounced': 'El banco lo devolvió',
  'It has cleared': 'Ya se ha cobrado',
  'Who paid?': '¿Quién pagó?',
  'Mark this buyer’s lots as not collected': 'Marcar los lotes de este comprador como no recogidos',
  'The buyer sees this on the invoice.': 'El comprador lo ve en la factura.',
  'Enter the discount before tax. The lot’s tax falls with it.':
    'Escribe el descuento sin impuestos. El impuesto del lote baja con él.',
  'A credit note is final, and leaves what a consignor is due unchanged. To charge the sum again, add a line under Checkout.':
    'Una nota de crédito es definitiva y no cambia lo que se debe al consignante. Para volver a cobrar el importe, añade una línea en Caja.',
  'Including any tax.': 'Impuestos incluidos.',
  'Reissued with corrected details': 'Reemitida con los datos corregidos',
  'Reissue to another name': 'Reemitir a otro nombre',
  'A credit note cancels {0}, and a new invoice takes over its lots and payments. This buyer’s later invoices in the sale get the same name.':
    'Una nota de crédito anula {0}, y sus lotes y pagos pasan a una factura nueva. Las siguientes facturas de este comprador en el remate llevarán el mismo nombre.',
  'Reissue invoice': 'Reemitir la factura',
  'Name or company': 'Nombre o empresa',
  'Tax number': 'Identificación fiscal',
  'Applies to': 'Se aplica a',
  'The whole invoice, from its first line': 'Toda la factura, desde su primera línea',
  'Taken off': 'Se descuenta de',
  'Each part, in proportion': 'Cada parte, en proporción',
  'Choose a line.': 'Elige una línea.',
  '{0} with this reference is already recorded for this buyer. Is this another sum?':
    'Ya consta un importe de {0} con esta referencia para este comprador. ¿Se trata de otro?',
  'Record it too': 'Registrarlo también',
  'Keep the extra {0} as credit': 'Guardar el exceso de {0} como saldo a favor',
  'Date received, if not today': 'Fecha de recepción, si no es hoy',
  'This cannot be undone.': 'Esto no se puede deshacer.',
  'Take {0} off this statement? Do this only if it was keyed wrongly or never arrived.':
    '¿Quitar {0} de este estado de cuenta? Hazlo solo si se registró por error o nunca llegó.',
}
