/** Spanish for a guest's own bill and limits. */
export const spanish: Readonly<Record<string, string>> = {
  'Waiting for staff': 'Pendiente del personal',
  'Where to collect': 'Dónde recoger',
  'Credit notes': 'Notas de crédito',
  Payments: 'Pagos',
  'To be refunded separately': 'Se devolverá por separado',
  '{0} of the deposit was not needed, and will be refunded.':
    'Del depósito sobra un importe de {0}, que se reembolsará.',
  'Your bill': 'Tu total',
  'Your bids on open lots still stand. Anything more that you win will be added here, to pay later.':
    'Tus pujas en lotes abiertos siguen en pie. Lo que ganes se añadirá aquí, para pagarlo después.',
  'Your bill has just changed. Please check it again.': 'Tu total acaba de cambiar. Vuelve a comprobarlo.',
  'Donate {0} to cover the card fee': 'Donar {0} para cubrir la comisión de la tarjeta',
  'Donation to cover the card fee': 'Donación para cubrir la comisión de la tarjeta',
  'Pay {0}': 'Pagar {0}',
  'Get my invoice': 'Obtener mi factura',
  'Pay another way': 'Pagar de otra forma',
  'Thank you! The staff will confirm {0} with you before it counts.':
    '¡Gracias! El personal confirmará contigo el importe de {0} antes de contarlo.',
  'That is over the limit for one guest. Please ask the staff.':
    'Eso supera el límite por invitado. Consulta al personal.',
  'Up to {0} for each guest.': 'Hasta {0} por invitado.',
}
