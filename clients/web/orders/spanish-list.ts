/** Spanish for the office's list of orders, and for a buyer's group of lots. */
export const spanish: Readonly<Record<string, string>> = {
  'All waiting': 'Todo lo pendiente',
  'No orders yet.': 'Aún no hay pedidos.',
  'Sale and paddle': 'Venta y paleta',
  Age: 'Antigüedad',
  'Sold today': 'Vendido hoy',
  'Sold 1 day ago': 'Vendido hace 1 día',
  'Sold {0} days ago': 'Vendido hace {0} días',
  'Packing slip': 'Albarán',
  'Mark {0} as packed': 'Marcar {0} como embalados',
  'Mark {0} as delivered': 'Marcar {0} como entregados',
  'A mark cannot be taken back.': 'Una marca no se puede deshacer.',
  'Other lots of this buyer that are not ready: {0}.':
    'Otros lotes de este comprador que no están listos: {0}.',
  'These lots were not marked, so keep them back: {0}. The others are marked.':
    'Estos lotes no se han marcado, así que no deben salir: {0}. Los demás están marcados.',
  'Marked a buyer’s orders': 'Marcó los pedidos de un comprador',
  'Marked orders as packed': 'Marcó pedidos como empaquetados',
  'Marked orders as delivered': 'Marcó pedidos como entregados',
}
