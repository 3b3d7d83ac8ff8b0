/** The Spanish texts for the questions before money or goods are undone, and for a statement's terms. */
export const spanish: Readonly<Record<string, string>> = {
  '{0} “{1}”?': '¿{0} «{1}»?',
  'The buyer already has the lot.': 'El comprador ya tiene el lote.',
  'The lot is packed, released or with a carrier.': 'El lote está embalado, liberado o con un transportista.',
  'The lot was recorded as lost or broken.': 'El lote consta como perdido o roto.',
  'The buyer has paid towards it.': 'El comprador ya ha pagado todo o una parte.',
  'The buyer got a discount on it.': 'El comprador recibió un descuento por él.',
  'Its invoice is written off.': 'Su factura se dio por incobrable.',
  'Its purchase was cancelled, and the same bid could win again.':
    'Su compra se anuló, y la misma puja podría volver a ganar.',
  'Its result was corrected.': 'Su resultado se corrigió.',
  'It was sold after the close.': 'Se vendió después del cierre.',
  'An offer of it is waiting for an answer.': 'Hay una oferta de este lote que espera respuesta.',
  'Its consignor’s statement was settled or paid.': 'La liquidación de su consignante ya se cerró o se pagó.',
  'Its result will be cancelled.': 'Se anulará su resultado.',
  'A card payment may be refunded automatically, so check the bill before you refund.':
    'Un pago con tarjeta puede reembolsarse automáticamente, así que revisa la cuenta antes de reembolsar.',
  'The buyer': 'El comprador',
  'No buyer': 'Sin comprador',
  'This lot cannot be reopened: it has just changed, is listed again or has left this sale. Check it under Money, in Results.':
    'Este lote no se puede reabrir: acaba de cambiar, se volvió a publicar o salió de este remate. Revísalo en Dinero, en Resultados.',
  'Ask a manager to reopen or correct it.': 'Pide a un encargado que lo reabra o lo corrija.',
  'It comes off the bill, and out of the sale’s totals.':
    'Se quita de la cuenta y de los totales del remate.',
  'The pledge is cancelled.': 'El compromiso se anula.',
  'The offer can no longer be accepted.': 'La oferta ya no se podrá aceptar.',
  '{0} (ended)': '{0} (terminado)',
  'That sale has ended. With these lots it runs again, and cannot be settled until they have ended too.':
    'Ese remate ya terminó. Con estos lotes vuelve a estar en marcha, y no se podrá liquidar hasta que también terminen.',
  'Apply {0} to all of this consignor’s sold lots in this sale? The commission changes from {1} to {2}.':
    '¿Aplicar {0} a todos los lotes vendidos de este consignante en este remate? La comisión pasa de {1} a {2}.',
  'You must then settle the sale again.': 'Después tendrás que volver a liquidar el remate.',
  Apply: 'Aplicar',
  'The current terms now apply to these lots.': 'Las condiciones actuales ya se aplican a estos lotes.',
  'The current terms are {0}. A sold lot keeps the terms of its sale.':
    'Las condiciones actuales son {0}. Un lote vendido conserva las condiciones de su venta.',
  'Apply the current terms': 'Aplicar las condiciones actuales',
  'Lot {0}: {1} is charged {2} in commission, but the terms of its sale give {3}.':
    'Lote {0}: a {1} se le cobra una comisión de {2}, pero las condiciones de su venta dan {3}.',
  'Lot {0}: the proceeds go to {1}, but the catalogue names another consignor.':
    'Lote {0}: el importe es para {1}, pero el catálogo indica otro consignante.',
  'The expense is no longer deducted from the consignor’s proceeds.':
    'El gasto ya no se descuenta de lo que recibe el consignante.',
  'Lot {0} was reopened after {1} had collected it. Check who has it now.':
    'El lote {0} se reabrió después de que {1} lo retirara. Comprueba quién lo tiene ahora.',
  'A lot stays closed if it was paid for, collected, corrected or cancelled since.':
    'Un lote sigue cerrado si desde entonces se pagó, se retiró, se corrigió o se anuló.',
}
