/** Spanish for donations, fixed-price items, the projector and the printed papers. */
export const spanish: Readonly<Record<string, string>> = {
  'A card for each lot with its own QR code, two to a page.':
    'Una tarjeta por lote con su propio código QR, dos por página.',
  'A page for each lot, on which guests write their bids.':
    'Una página por lote, en la que los invitados escriben sus pujas.',
  'Add again': 'Añadir otra vez',
  'Add an appeal': 'Añadir una causa',
  'Add an item': 'Añadir un artículo',
  'Add pledge': 'Añadir aportación',
  Added: 'Añadido',
  'All lots with their estimates and reserves, and boxes for the results.':
    'Todos los lotes con sus estimaciones y reservas, y casillas para los resultados.',
  'All pledges': 'Todas las aportaciones',
  'Already entered, so it counts once.': 'Ya estaba anotado, así que cuenta una vez.',
  'An appeal asks for gifts to one purpose, at levels that you choose.':
    'Una causa pide donaciones para un fin concreto, con los importes que tú elijas.',
  'Another amount': 'Otro importe',
  'Ask for donations on the sale’s page': 'Pedir donaciones en la página del remate',
  'Auctioneer’s book': 'Libro del subastador',
  'Bid sheets': 'Hojas de pujas',
  'Bidding closes {0}': 'Las pujas cierran: {0}',
  'Bids, donations and fixed-price items all count towards it.':
    'Cuentan las pujas, las donaciones y los artículos a precio fijo.',
  'Cancel pledge': 'Cancelar la aportación',
  'Cancel this pledge? {0}.': '¿Cancelar esta aportación? {0}.',
  Dismiss: 'Descartar',
  Donate: 'Donar',
  'Donate {0}': 'Donar {0}',
  'Donations and goal': 'Donaciones y meta',
  'Enter a paddle number, or several with spaces between them.':
    'Escribe un número de paleta, o varios separados por espacios.',
  'Enter a whole number from {0} to {1}.': 'Escribe un número entero de {0} a {1}.',
  'Enter at most {0} levels.': 'Escribe como máximo {0} niveles.',
  'Enter pledges': 'Anotar aportaciones',
  'Entered by staff': 'Anotado por el personal',
  'Fixed-price items': 'Artículos a precio fijo',
  For: 'Concepto',
  'For the room': 'Para la sala',
  'From lot': 'Desde el lote',
  'Fund-a-need appeals': 'Causas',
  Giving: 'Aportaciones',
  Goal: 'Meta',
  'Goal reached!': '¡Meta alcanzada!',
  'Guests buy these without bidding: seats at a dinner, T-shirts.':
    'Los invitados los compran sin pujar: plazas en una cena, camisetas.',
  'In case the network fails': 'Por si falla la red',
  Invoiced: 'Facturado',
  'It goes on your invoice, with no fees or tax.': 'Se añade a tu factura, sin comisiones ni impuestos.',
  'Its invoice gets a credit note.': 'Se emitirá una nota de crédito para su factura.',
  'Leave it empty if there is no limit.': 'Déjalo vacío si no hay límite.',
  Levels: 'Niveles',
  'Lots without a bid': 'Lotes sin pujas',
  'Make a donation': 'Haz una donación',
  'Nobody has pledged yet.': 'Aún no hay aportaciones.',
  'Not added: no approved paddle has this number.':
    'No se añadió: ninguna paleta aprobada tiene este número.',
  'Not added: there are not enough left.': 'No se añadió: no quedan suficientes.',
  'Not confirmed. Trying again cannot count it twice.': 'Sin confirmar. Si reintentas, no contará dos veces.',
  'One amount on each line. After a colon you can say what it pays for, as in “250: A month of meals”.':
    'Un importe por línea. Tras dos puntos puedes decir qué paga, como en «250: Un mes de comidas».',
  'One page with a large QR code that opens the sale.':
    'Una página con un código QR grande que abre el remate.',
  'Paddle list': 'Lista de paletas',
  Pledges: 'Aportaciones',
  Poster: 'Cartel',
  'Press Enter after each number.': 'Pulsa Intro después de cada número.',
  'Press Enter after each number. ↑ and ↓ change the level.':
    'Pulsa Intro después de cada número. ↑ y ↓ cambian el nivel.',
  Print: 'Imprimir',
  'Print only some lots': 'Imprimir solo algunos lotes',
  Projector: 'Proyector',
  Raised: 'Recaudado',
  'Remove “{0}”?': '¿Eliminar «{0}»?',
  'Scan to bid or give': 'Escanea para pujar o donar',
  'Show it to guests': 'Mostrar a los invitados',
  'Sold out': 'Agotado',
  Stock: 'Existencias',
  'Table cards': 'Tarjetas de mesa',
  'Take back': 'Retirar',
  'Take back “{0}” ({1})?': '¿Retirar «{0}» ({1})?',
  'Take it back': 'Sí, retirar',
  'Thank you! {0} will be on your invoice.': '¡Gracias! Se añadirá {0} a tu factura.',
  'The codes lead to {0}. Scan one with a phone before you print them all.':
    'Los códigos llevan a {0}. Escanea uno con un teléfono antes de imprimirlos todos.',
  'The connection is lost. These figures may be out of date.':
    'Se perdió la conexión. Estas cifras pueden estar desactualizadas.',
  'The receipt shows what was paid above this value as a gift.':
    'El recibo muestra como donación lo pagado por encima de este valor.',
  'This has just changed or is no longer available. Please check it again.':
    'Esto acaba de cambiar o ya no está disponible. Revísalo de nuevo.',
  'To lot': 'Hasta el lote',
  'Total raised': 'Total recaudado',
  Undo: 'Deshacer',
  'Units sold': 'Unidades vendidas',
  'Who has which paddle, and spare lines for late guests.':
    'Quién tiene cada paleta, con líneas libres para quienes lleguen tarde.',
  'You have already pledged {0} for this. Add the same again?':
    'Ya aportaste {0} para esto. ¿Añadir lo mismo otra vez?',
  'You pay nothing now. It goes on your invoice for this sale.':
    'No pagas nada ahora. Se añade a tu factura de este remate.',
  'Your gifts and orders': 'Tus donaciones y pedidos',
  'Your latest entries': 'Tus últimas anotaciones',
  '{0} each, plus tax.': '{0} por unidad, más impuestos.',
  '{0} each.': '{0} por unidad.',
  '{0} raised of {1}': 'Recaudado: {0} de {1}',
  'Scan to bid': 'Escanea para pujar',
}
