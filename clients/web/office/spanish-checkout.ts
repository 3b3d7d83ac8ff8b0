/** Spanish for the checkout and invoice pages of the office. */
export const spanish: Readonly<Record<string, string>> = {
  Checkout: 'Caja',
  Consignors: 'Consignantes',
  Invoices: 'Facturas',
  'This sale': 'Este remate',
  'Checkout, invoices and settlement are still off.':
    'La caja, las facturas y la liquidación siguen desactivadas.',
  'This buyer has bids on lots that are still open. Later wins go on a further invoice.':
    'Este comprador tiene pujas en lotes que siguen abiertos. Lo que gane después irá en otra factura.',
  'Hand over the lots anyway?': '¿Entregar los lotes de todos modos?',
  'Hand over the lot anyway?': '¿Entregar el lote de todos modos?',
  'Mark collected': 'Marcar como retirado',
  'Mark the lots collected once paid in full': 'Marcar los lotes como retirados al completar el pago',
  'Open the invoice to record the refund.': 'Abre la factura para registrar el reembolso.',
  'Charge tax': 'Cobrar impuestos',
  'Exempt from tax': 'Eximir de impuestos',
  'Margin-scheme lots keep their tax. To exempt one, press Change beside it under Money, Results, and choose a charge class outside the scheme.':
    'Los lotes en régimen especial conservan su impuesto. Para eximir uno, pulsa Cambiar junto a él en Dinero, Resultados, y elige una clase ajena a ese régimen.',
  'This changes the tax on this buyer’s lots in the sale. Lots already invoiced are credited and invoiced again.':
    'Esto cambia el impuesto de los lotes de este comprador en el remate. Los ya facturados se anulan con una nota de crédito y se facturan de nuevo.',
  'The corrected lot goes on a new invoice at once, with anything else of its buyer that is not invoiced yet.':
    'El lote corregido pasa de inmediato a una factura nueva, junto con todo lo que su comprador tenga sin facturar.',
  '{0} of this credit will pay for purchases that are not invoiced yet. That leaves {1} to refund.':
    'De este saldo a favor, {0} pagará compras aún sin facturar. Queda por reembolsar {1}.',
  'Not invoiced yet': 'Sin facturar',
  'Recording a payment issues the invoice. Add any extra lines first.':
    'Al registrar un pago se emite la factura. Añade antes las líneas adicionales.',
  'This person has not bought anything.': 'Esta persona no ha comprado nada.',
  'A deposit of {0} counts towards the next invoice.':
    'Un depósito de {0} se descuenta de la próxima factura.',
  '{0} of the deposit was not needed. Pay it back to this buyer.':
    'Del depósito sobra un importe de {0}. Devuélvelo a este comprador.',
  '{0} of a partner’s deposit was not needed. Pay it back to {1}.':
    'Del depósito de un acompañante sobra un importe de {0}. Devuélveselo a {1}.',
  'Record the deposit’s refund': 'Registrar el reembolso del depósito',
  'Have you paid {0} back? Recording it moves no money.': '¿Has devuelto {0}? Registrarlo no mueve dinero.',
  'This buyer is exempt from tax.': 'Este comprador está exento de impuestos.',
  'Add a line': 'Añadir una línea',
  'Issue invoice': 'Emitir factura',
  'Pick-up list (PDF)': 'Lista de entrega (PDF)',
  'Nobody in this sale matches.': 'Nadie coincide en este remate.',
  Find: 'Buscar',
  'Next buyer': 'Siguiente comprador',
  'Paddle number or name': 'Número de paleta o nombre',
  'Choose the buyer': 'Elige al comprador',
  'Keys: Enter finds the buyer. Space or the arrows choose the method, Tab goes to the amount, and Enter records the payment. Esc starts again.':
    'Teclas: Intro busca al comprador. Espacio o las flechas eligen el método, Tab pasa al importe e Intro registra el pago. Esc vuelve a empezar.',
  'Payment recorded: {0} ({1}).': 'Pago registrado: {0} ({1}).',
  'Change: {0}': 'Cambio: {0}',
  'Nobody owes anything.': 'Nadie debe nada.',
  'There are more people. Search by paddle number or full name.':
    'Hay más personas. Busca por número de paleta o nombre completo.',
  'Add line': 'Añadir línea',
  Type: 'Tipo',
  'Apply the sale’s tax rate': 'Aplicar el impuesto del remate',
  'The amount owed has changed, perhaps at another desk. Check the invoice before you take or return any money.':
    'El importe pendiente ha cambiado, quizá en otra caja. Revisa la factura antes de cobrar o devolver dinero.',
  'The server did not confirm this. Press the button again: it will be recorded only once.':
    'El servidor no lo ha confirmado. Pulsa el botón de nuevo: se registrará una sola vez.',
  'This reference has already been used for another payment.': 'Esta referencia ya se usó en otro pago.',
  'There is nothing new to invoice.': 'No hay nada nuevo que facturar.',
  'Invoices issued: {0}.': 'Facturas emitidas: {0}.',
  'Issue invoices': 'Emitir facturas',
  'Each buyer gets one invoice for everything that has not been invoiced yet. An issued invoice cannot be changed, so add shipping, donations and discounts under Checkout first.':
    'Cada comprador recibe una factura por todo lo que aún no se ha facturado. Una factura emitida no se puede cambiar, así que añade antes en Caja los envíos, donaciones y descuentos.',
  'Issue all invoices': 'Emitir todas las facturas',
  'Send each new invoice by e-mail': 'Enviar cada factura nueva por correo',
  'No invoices have been issued yet.': 'Aún no se ha emitido ninguna factura.',
  'No invoices match.': 'Ninguna factura coincide.',
  'Invoices: {0}. Still to pay: {1}.': 'Facturas: {0}. Pendiente de pago: {1}.',
  'Part payment: {0} will remain.': 'Pago parcial: quedarán {0}.',
  'Choose a method first.': 'Elige primero un método.',
  'Enter at most {0}.': 'Escribe como máximo {0}.',
  'Record payment': 'Registrar pago',
  'Record refund': 'Registrar reembolso',
  Method: 'Método',
  'Amount received': 'Importe recibido',
  Reference: 'Referencia',
  'The invoice is queued for sending.': 'La factura está en la cola de envío.',
  'Mark not collected': 'Marcar como no retirado',
  Credit: 'Anular',
  'All invoices': 'Todas las facturas',
  'Record a payment': 'Registrar un pago',
  'Record a refund': 'Registrar un reembolso',
  'Credit an amount': 'Anular un importe',
  'Send by e-mail': 'Enviar por correo',
  'No refund is due, so the buyer will owe this amount again. For a returned lot, credit its line first.':
    'No hay ningún reembolso pendiente, así que el comprador volverá a deber este importe. Si devolvió un lote, anula antes su línea.',
  'This invoice has been paid in the meantime. Do not take any money.':
    'Esta factura se ha pagado mientras tanto. No cobres nada.',
  'Issue a credit note': 'Emitir una nota de crédito',
  'This cancels the purchase, and the lot counts as unsold. It cannot be undone.':
    'Esto anula la compra y el lote cuenta como no vendido. No se puede deshacer.',
  'Issue credit note': 'Emitir nota de crédito',
  'The buyer sees this on the credit note.': 'El comprador lo verá en la nota de crédito.',
  Till: 'Arqueo de caja',
  Day: 'Día',
  'All cashiers': 'Todos los cajeros',
  'No payments were recorded on this day.': 'Ese día no se registró ningún pago.',
  Cashier: 'Cajero',
  'Refunds of {0} have been deducted.': 'Se han descontado reembolsos por {0}.',
  'All {0} bidders': 'Los {0} postores',
  'Balance now: {0}': 'Saldo actual: {0}',
  'Buyers who owe: {0}': 'Compradores con deuda: {0}',
  'up to {0} in all': 'hasta {0} en total',
}
