/** The Spanish texts of a receipt's fields, and of the keys that check it. */
export const spanish: Readonly<Record<string, string>> = {
  'Bid placed': 'Puja realizada',
  'Sealed bid opened': 'Puja cerrada abierta',
  'Terms of the lot': 'Términos del lote',
  'Maximum lowered': 'Máximo rebajado',
  'Asking bid': 'Puja mínima',
  Rate: 'Porcentaje',
  'Bids go in steps': 'Las pujas van por tramos',
  Charges: 'Cargos',
  Duration: 'Duración',
  Extension: 'Prórroga',
  'Terms of the format': 'Términos del formato',
  'Leading bidder': 'Postor en cabeza',
  Request: 'Solicitud',
  'Event number': 'Número de evento',
  'Late bids': 'Pujas tardías',
  'Within the last': 'En los últimos',
  Winner: 'Ganador',
  'Up to this amount': 'Hasta este importe',
  'Exactly this amount': 'Exactamente este importe',
  'None shown': 'No se indica',
  'Hammer price and premium': 'Precio de remate y prima',
  '{0} minor units': '{0} unidades menores',
  Yes: 'Sí',
  No: 'No',
  'This browser checks proofs with the keys that you saved. They may be out of date.':
    'Este navegador comprueba las pruebas con las claves que guardaste. Puede que estén desactualizadas.',
  'You later lowered your maximum to {0}. This receipt does not show that.':
    'Después rebajaste tu máximo a {0}. Este comprobante no lo muestra.',
  'Enter trusted keys, or press “Use the auction house’s keys”.':
    'Introduce claves de confianza, o usa las de la casa de subastas con el botón de arriba.',
  'Empty the field to forget them.': 'Vacía el campo para olvidarlas.',
}
