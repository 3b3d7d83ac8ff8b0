export const spanish: Readonly<Record<string, string>> = {
  'Bidding closes': 'Cierre de las pujas',
  'First lot closes': 'Cierre del primer lote',
}
