/** Spanish for after-sale orders: their steps, their holds and the office's list. */
export const spanish: Readonly<Record<string, string>> = {
  'Undo the simulation': 'Anular la simulación',
  'No real lot here has a simulated payment or delivery.':
    'Ningún lote real tiene aquí un pago o una entrega simulados.',
  'Take back the simulated payment and delivery of {0}? Real ones stay. This is final.':
    '¿Anular el pago y la entrega simulados de {0}? Los reales se mantienen. Es definitivo.',
  'The simulation is undone.': 'La simulación está anulada.',
  'Mark as paid': 'Marcar como pagado',
  'Mark as packed': 'Marcar como embalado',
  'Mark as delivered': 'Marcar como entregado',
  'Mark as back in stock': 'Marcar como devuelto al almacén',
  'Mark as refunded': 'Marcar como reembolsado',
  'Mark as failed': 'Marcar como fallido',
  'Has the buyer paid {0}?': '¿Ha pagado {0} el comprador?',
  'Is the order packed?': '¿Está embalado el pedido?',
  'Does the buyer have the order?': '¿Tiene el comprador el pedido?',
  'Is the order back in stock?': '¿Ha vuelto el pedido al almacén?',
  'Have you returned {0} to the buyer?': '¿Has devuelto {0} al comprador?',
  'Next step': 'Siguiente paso',
  'Paid by': 'Forma de pago',
  'Cancel the order': 'Cancelar el pedido',
  'What went wrong?': '¿Qué ha fallado?',
  'The buyer sees this.': 'El comprador lo verá.',
  '{0} (simulated)': '{0} (simulado)',
  'The payment is simulated: no money moves.': 'El pago es simulado: no se mueve dinero.',
  'The packing is simulated.': 'El embalaje es simulado.',
  'The delivery is simulated: nothing is sent.': 'La entrega es simulada: no se envía nada.',
  '{0} is due. This page shows the payment once it has been recorded.':
    'Importe pendiente: {0}. Esta página mostrará el pago cuando quede registrado.',
  'This lot may already be paid for. Please do not pay until the organiser has checked.':
    'Puede que este lote ya esté pagado. No pagues hasta que la organización lo compruebe.',
  '{0} is due. The bank has not confirmed the payment yet.':
    'Importe pendiente: {0}. El banco aún no ha confirmado el pago.',
  '{0} is due. No card was charged, so please pay the invoice.':
    'Importe pendiente: {0}. No se cobró a ninguna tarjeta, así que paga la factura.',
  'The sale was cancelled after the delivery.': 'La venta se anuló después de la entrega.',
  'Awaiting packing': 'Pendiente de embalaje',
  'Awaiting refund': 'Pendiente de reembolso',
  'Awaiting delivery': 'Pendiente de entrega',
  'Ready for pick-up': 'Listo para recoger',
  'The order is packed.': 'El pedido está embalado.',
  'Pick-up': 'Recogida',
  "To the buyer's address": 'A la dirección del comprador',
  waiting: 'en espera',
  'Delivered {0}': 'Entregado el {0}',
  'With the carrier': 'En manos del transportista',
  'May leave before payment': 'Puede salir antes del pago',
  Orders: 'Pedidos',
  'Needs attention': 'Requiere atención',
  'To pack': 'Por embalar',
  'To deliver': 'Por entregar',
  'The {0} service does not respond. Its orders wait, and go on when it is back.':
    'El servicio {0} no responde. Sus pedidos esperan y continuarán cuando vuelva.',
  'No orders are waiting.': 'No hay pedidos en espera.',
  'The debt was written off. Record a payment, release the lot, or void the purchase.':
    'La deuda se dio por incobrable. Registra un pago, autoriza la salida del lote o anula la compra.',
  'The lot was credited in full. Release it, or void the purchase.':
    'El lote se abonó por completo. Autoriza su salida o anula la compra.',
  'The lot is lost or broken. Mark the order as failed.':
    'El lote se ha perdido o roto. Marca el pedido como fallido.',
  'An unmatched payment may be for this lot. Settle it under payment problems.':
    'Un pago sin asignar puede ser de este lote. Resuélvelo en los problemas de pago.',
  'The payment provider has not confirmed the payment yet.':
    'El proveedor de pagos aún no ha confirmado el pago.',
  'The card was declined.': 'La tarjeta fue rechazada.',
  'The buyer must confirm the payment with their bank.': 'El comprador debe confirmar el pago con su banco.',
  'The buyer has no saved card.': 'El comprador no tiene ninguna tarjeta guardada.',
  'The buyer has not agreed to a charge.': 'El comprador no ha autorizado el cobro.',
  '{0} is left to pay for this lot.': 'Importe pendiente de este lote: {0}.',
  'It goes on when the invoice is paid.': 'Continuará cuando se pague la factura.',
  'Released unpaid': 'Salida autorizada sin pago',
  'Collect payment': 'Cobrar',
  'Open the invoice': 'Abrir la factura',
  Retry: 'Reintentar',
  'Hold until paid': 'Retener hasta el pago',
  'The shipping is not paid. Collect it, or release the lot.':
    'El envío no está pagado. Cóbralo o autoriza la salida.',
  'Release anyway': 'Autorizar la salida de todos modos',
  'Release unpaid': 'Autorizar la salida sin pago',
  'Settled on the invoice': 'Liquidado en la factura',
  'The invoice shows any payment and refund.': 'La factura muestra los pagos y reembolsos, si los hay.',
  'View invoice': 'Ver la factura',
  'Purchase corrected': 'Compra corregida',
  'Marked as not collected': 'Marcado como no recogido',
  'The lot is lost or broken, and has been credited.': 'El lote se ha perdido o roto, y se ha abonado.',
  'The lot has been credited in full. The organiser decides whether it is sent.':
    'El lote se ha abonado por completo. La organización decidirá si se envía.',
  'The debt was written off, so the lot is not sent.':
    'La deuda se dio por incobrable, así que el lote no se envía.',
  'The invoice shows what is due.': 'La factura muestra el importe pendiente.',
  'The organiser has put this lot on hold.': 'La organización ha retenido este lote.',
  'The lot is on hold because a payment is disputed.':
    'El lote está retenido porque un pago está en disputa.',
  'Nothing is due. The order goes on when the invoice is issued.':
    'No hay nada pendiente. El pedido continuará cuando se emita la factura.',
  'A delivery cannot be taken back.': 'Una entrega no se puede deshacer.',
  'The lot is paid. If it has an earlier order, settle that one first.':
    'El lote está pagado. Si tiene un pedido anterior, resuélvelo primero.',
  'The lot is paid.': 'El lote está pagado.',
  '{0} is due. The order goes on when the invoice is paid.':
    'Importe pendiente: {0}. El pedido continuará cuando se pague la factura.',
  'The organiser sends this lot without waiting for payment.':
    'La organización envía este lote sin esperar al pago.',
  'The buyer has the lot, but it is not paid in full.':
    'El comprador tiene el lote, pero no está pagado por completo.',
  'The lot was collected at the desk.': 'El lote se recogió en el mostrador.',
  'The lot was packed and delivered.': 'El lote se embaló y se entregó.',
  'The amount due is for the buyer’s whole bill in this sale.':
    'El importe pendiente es el de toda la cuenta del comprador en esta venta.',
  'With the carrier: {0}. Cancel the delivery with the carrier before you hand it over.':
    'En manos del transportista: {0}. Cancela el envío con el transportista antes de entregarlo.',
  'Changed whether a lot may leave unpaid': 'Cambió si un lote puede salir sin pago',
}
