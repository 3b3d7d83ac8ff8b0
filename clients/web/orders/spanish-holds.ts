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
}
