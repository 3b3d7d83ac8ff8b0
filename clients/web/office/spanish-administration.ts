/** Spanish texts of the Administration, Reports and Sell pages. */
export const spanish: Readonly<Record<string, string>> = {
  'A bid is late in the last (minutes)': 'Una puja es tardía en los últimos (minutos)',
  'Time to respond (minutes)': 'Tiempo para responder (minutos)',
  'Enter a number.': 'Escribe un número.',
  'After a server fails, no lot closes for the recovery time. Enter 0 for hard deadlines.':
    'Tras el fallo de un servidor, ningún lote cierra durante el tiempo de recuperación. Escriba 0 para plazos estrictos.',
  'Recovery time (seconds)': 'Tiempo de recuperación (segundos)',
  'If Martillo is down for longer than the threshold, open lots are extended when it is back.':
    'Si Martillo deja de funcionar durante más tiempo que el umbral, los lotes abiertos se prolongan cuando vuelve.',
  'More will appear here when you have dealt with these.': 'Aparecerán más aquí cuando hayas resuelto estas.',
  'No report has run since this server started.':
    'No se ha ejecutado ningún informe desde que se inició este servidor.',
  'Download a report': 'Descargar un informe',
  'Download as CSV for Excel': 'Descargar como CSV para Excel',
  'Reports from the command line': 'Informes de la línea de comandos',
  Report: 'Informe',
  Period: 'Periodo',
  'This month so far': 'Este mes hasta ahora',
  'Today so far': 'Hoy hasta ahora',
  'Another day': 'Otro día',
  'Sold lots': 'Lotes vendidos',
  'Purchases, with premium and tax': 'Compras, con comisión e impuestos',
  'Bidders’ deposits': 'Depósitos de los postores',
  'After-sale orders': 'Pedidos de posventa',
  'Trades on the exchange': 'Operaciones del mercado',
  'Orders on the exchange': 'Órdenes del mercado',
  'Actions by staff': 'Acciones del personal',
  'Audit events': 'Eventos de auditoría',
  'Reverse auction': 'Subasta inversa',
  'Rising bids': 'Pujas al alza',
  'Sealed bids': 'Pujas en sobre cerrado',
  'Sealed bids, second price': 'Pujas en sobre cerrado, segundo precio',
}
