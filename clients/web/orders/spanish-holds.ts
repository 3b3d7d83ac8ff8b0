/** Spanish for the holds of sold lots, on orders and at the desk. */
export const spanish: Readonly<Record<string, string>> = {
  'Put on hold': 'Retener',
  'Hold the lot': 'Retener el lote',
  'Lift the hold': 'Levantar la retención',
  'The lot is not packed or sent until you lift the hold. The purchase and its payments stay.':
    'El lote no se embala ni se envía hasta que levantes la retención. La compra y sus pagos se mantienen.',
  'Why must it wait?': '¿Por qué debe esperar?',
  'Only staff see this.': 'Solo lo ve el personal.',
  'Changed whether a lot is on hold': 'Cambió si un lote está retenido',
  'Not paid in full: {0}.': 'Sin pagar del todo: {0}.',
  'Written off, not paid: {0}.': 'Dado por incobrable, sin pagar: {0}.',
  'Credited in full, not paid: {0}.': 'Abonado por completo, sin pagar: {0}.',
  'Lost or broken: {0}.': 'Perdido o roto: {0}.',
  'A payment may be unmatched: {0}.': 'Puede haber un pago sin asignar: {0}.',
  'The payment is disputed: {0}.': 'El pago está en disputa: {0}.',
  'The shipping is not paid: {0}.': 'El envío no está pagado: {0}.',
  'On hold: {0}.': 'Retenido: {0}.',
  'A payment of this buyer is disputed. Wait for the bank, or release the lot. If the dispute is lost, collect the debt.':
    'Un pago de este comprador está en disputa. Espera al banco o autoriza la salida del lote. Si se pierde la disputa, cobra la deuda.',
  'The address has changed since packing began. Check it with the buyer, and label the parcel again.':
    'La dirección ha cambiado desde que empezó el embalaje. Compruébala con el comprador y vuelve a etiquetar el paquete.',
  'The address has changed since packing began. The organiser checks it before the lot is sent.':
    'La dirección ha cambiado desde que empezó el embalaje. La organización la comprueba antes de enviar el lote.',
  'not paid': 'sin pagar',
  'written off': 'incobrable',
  'credited in full': 'abonado por completo',
  'unmatched payment': 'pago sin asignar',
  'disputed payment': 'pago en disputa',
  'unpaid shipping': 'envío sin pagar',
  'Unpaid or disputed: {0}': 'Sin pagar o en disputa: {0}',
  'Any debt stays on the invoice. A later debt or a lost dispute holds the lots again, unless they have left.':
    'La deuda sigue en la factura. Una deuda posterior o una disputa perdida vuelve a retener los lotes, salvo que ya hayan salido.',
  'Confirm the new address': 'Confirmar la nueva dirección',
  'The carrier was asked with the old address, and may have the parcel. Check with them first.':
    'El transportista recibió la dirección anterior y puede tener ya el paquete. Consúltale primero.',
  'Release {0}': 'Autorizar la salida de {0}',
  'Check the address of {0}': 'Comprobar la dirección de {0}',
  'Check the address': 'Comprobar la dirección',
  'A manager or an operator must look at this order.':
    'Un responsable o un operador debe revisar este pedido.',
  'Only an operator can retry an order.': 'Solo un operador puede reintentar un pedido.',
  'Send again': 'Enviar de nuevo',
  'Sent again': 'Enviado de nuevo',
  '“Mark as back in stock” cancels the purchase for good. “Send again” keeps the purchase and its payment, and starts a new order.':
    '«Marcar como devuelto al almacén» anula la compra de forma definitiva. «Enviar de nuevo» mantiene la compra y su pago, y abre un pedido nuevo.',
  'Keep the purchase, and send the lot again': 'Mantener la compra y enviar el lote de nuevo',
  'Otherwise the purchase is cancelled for good, and its payment is due back.':
    'De lo contrario, la compra se anula de forma definitiva y hay que devolver su pago.',
  'The purchase stays, and the lot goes out under a new order.':
    'La compra se mantiene y el lote sale con un pedido nuevo.',
  'View the new order': 'Ver el pedido nuevo',
}
