/** The Spanish texts of a verified statement. */
export const spanish: Readonly<Record<string, string>> = {
  '{0}, corrected by staff after the sale': '{0}, corregido por el personal después del remate',
  Commission: 'Comisión',
  'Consignor’s statement': 'Estado de cuenta del consignante',
  'Due to the consignor': 'A pagar al consignante',
  Expense: 'Gasto',
  'It can also be the proof of a consignor’s statement.':
    'También puede ser la prueba del estado de cuenta de un consignante.',
  'This name or code is already in use.': 'Este nombre o código ya está en uso.',
  'This statement was recorded at {0}. Each price matches the lot’s sale in the ledger.':
    'Este estado de cuenta se registró el {0}. Cada precio coincide con la venta del lote en el registro.',
}
