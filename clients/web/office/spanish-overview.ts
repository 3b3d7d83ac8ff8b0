/** Spanish for the office's menus, a sale's overview, and the pages for guests and staff. */
export const spanish: Readonly<Record<string, string>> = {
  'E-mail, cards and backup': 'Correo, tarjetas y copia de seguridad',
  Exports: 'Exportaciones',
  'Do you sell lots for others, and pay them a share?': '¿Vendes lotes de otros y les pagas una parte?',
  'Public site': 'Sitio público',
  'To correct the buyer, the price or the fair market value, press “Change” beside this lot under Money, Results.':
    'Para corregir el comprador, el precio o el valor de mercado, pulsa «Cambiar» junto a este lote en Dinero, Resultados.',
  'The owner gets a share of the price': 'El dueño recibe una parte del precio',
  'Add a buyer’s premium, a fee or tax': 'Añadir una comisión del comprador, un cargo o un impuesto',
  'There are no sales yet.': 'Todavía no hay remates.',
  'It takes a few minutes, and you can change everything later.':
    'Toma unos minutos, y después puedes cambiarlo todo.',
  'The new sale gets its currency, rates, increments and conditions.':
    'El nuevo remate recibe su moneda, tarifas, incrementos y condiciones.',
  Money: 'Dinero',
  Prepare: 'Preparar',
  Run: 'Dirigir',
  Overview: 'Resumen',
  'Outages and archive': 'Interrupciones y archivo',
  'They can do only the jobs that you give them in a sale.':
    'Solo puede hacer las funciones que le asignes en un remate.',
  'Job in {0}': 'Función en {0}',
  'Auctioneer: everything except reserves and jobs': 'Subastador: todo, salvo reservas y funciones',
  'Show the jobs in': 'Mostrar las funciones en',
  'Each person sees only the pages of their jobs. Operators need no job.':
    'Cada persona ve solo las páginas de sus funciones. Los operadores no necesitan ninguna.',
  'Each person sees only the pages of their jobs. An operator invites new people.':
    'Cada persona ve solo las páginas de sus funciones. Un operador invita a las personas nuevas.',
  Auctioneer: 'Subastador',
  'Set up': 'Configurar',
  'Add the lots': 'Añade los lotes',
  'Lots so far: {0}.': 'Lotes hasta ahora: {0}.',
  'Type them in, or import your own spreadsheet.': 'Escríbelos o importa tu propia hoja de cálculo.',
  'Add and invite guests': 'Añade a los invitados e invítalos',
  'Guests so far: {0}.': 'Invitados hasta ahora: {0}.',
  'Import a list, or let guests register on their own phones.':
    'Importa una lista, o deja que se registren desde su teléfono.',
  'Approve guests': 'Aprobar invitados',
  'Enter written bids': 'Anota las pujas por escrito',
  'The desk also runs the sale on the day.': 'La mesa también dirige el remate ese día.',
  'To save a backup file now, go to Administration.':
    'Para guardar ahora un archivo de copia, ve a Administración.',
  'Bidding is open, but nobody has a paddle yet. Import a list, or put up the poster from Print.':
    'Ya se puede pujar, pero nadie tiene paleta todavía. Importa una lista o cuelga el cartel de Imprimir.',
  'Active bidders': 'Postores activos',
  'Add guests': 'Añadir invitados',
  'Give your staff their jobs': 'Asigna funciones al personal',
  'Each person sees only the pages of their job.': 'Cada persona ve solo las páginas de su función.',
  'Choose staff': 'Elegir al personal',
  'Publish the sale': 'Publica el remate',
  'Until then, only staff can see it.': 'Hasta entonces, solo el personal puede verlo.',
  'Lots closed: {0} of {1}.': 'Lotes cerrados: {0} de {1}.',
  'Follow the bidding': 'Sigue las pujas',
  'Paddles and pledges that wait for approval: {0}.': 'Paletas y aportaciones que esperan aprobación: {0}.',
  'Give the refunds': 'Haz los reembolsos',
  'Check the card payments': 'Revisa los pagos con tarjeta',
  'Some are under review, or were tests.': 'Algunos están en revisión o fueron pruebas.',
  'Take the payments': 'Cobra los pagos',
  'Still to pay: {0}.': 'Queda por pagar: {0}.',
  'Open the checkout': 'Abrir la caja',
  'Send the invoices': 'Envía las facturas',
  'Not invoiced yet: {0}.': 'Aún sin facturar: {0}.',
  'Pay the consignors': 'Paga a los consignantes',
  'Open statements: {0}.': 'Estados de cuenta abiertos: {0}.',
  'Offer the unsold lots': 'Ofrece los lotes sin vender',
  'Unsold lots: {0}.': 'Lotes sin vender: {0}.',
  'Finish the sale': 'Termina el remate',
  'Nobody owes anything. Send your thanks, and export the accounts.':
    'Nadie debe nada. Envía tus agradecimientos y exporta las cuentas.',
  'What to do next': 'Qué hacer ahora',
  Stage: 'Etapa',
  'Change the date, copy, rehearse and more': 'Cambiar la fecha, copiar, ensayar y más',
  'Everyone, in all sales': 'Todos, en todos los remates',
  'Purchases with unknown charges: {0}. Enter their charges under Results.':
    'Compras con cargos desconocidos: {0}. Escribe sus cargos en Resultados.',
  'Is it only one thing?': '¿Es una sola cosa?',
  'The office shows what your kind of organisation uses.':
    'La gestión muestra lo que usa tu tipo de organización.',
  'Use this on my phone': 'Usar en mi teléfono',
  'Scan this code with your phone’s camera, and sign in there as you did here.':
    'Escanea este código con la cámara de tu teléfono y entra allí igual que aquí.',
  'Code for your phone': 'Código para tu teléfono',
  'This code has expired.': 'Este código ha caducado.',
  'Scan this code with your phone’s camera, and press “Sign in”. Whoever scans it can act as you, so keep it off the projector.':
    'Escanea este código con la cámara de tu teléfono y pulsa «Entrar». Quien lo escanee podrá actuar en tu nombre, así que no lo muestres en el proyector.',
  'It works once, until {0}. If you lose the phone, press “Sign out my other devices” in your account.':
    'Sirve una sola vez, hasta: {0}. Si pierdes el teléfono, cierra la sesión de tus otros dispositivos desde tu cuenta.',
  'Show a new code': 'Mostrar un código nuevo',
  'Send the invitations': 'Envía las invitaciones',
  'You can invite your guests once the sale is published.':
    'Podrás enviar las invitaciones cuando la venta esté publicada.',
  'E-mail is not set up, so send your guests the sale’s link yourself.':
    'El correo no está configurado, así que envía tú el enlace de la venta a tus invitados.',
  'Guests who have had no invitation: {0}.': 'Personas que no han recibido invitación: {0}.',
  'Invite them': 'Invitarlas',
  'Print the table cards': 'Imprime las tarjetas de mesa',
  'Guests scan a lot’s card to bid on it.': 'Los invitados escanean la tarjeta de un lote para pujar por él.',
  'Print the cards': 'Imprimir las tarjetas',
  'Tell winners how to pay.': 'Indica a los ganadores cómo pagar.',
  'Add your tax ID or charity number for donors’ receipts.':
    'Añade tu número fiscal o de entidad benéfica para los recibos de los donantes.',
  'Add your tax ID, if you have one.': 'Añade tu número fiscal, si lo tienes.',
  'Complete your invoices and receipts': 'Completa tus facturas y recibos',
  'Fill in': 'Completar',
  'Closing is delayed': 'El cierre se retrasa',
  'Bidders are reconnecting after an interruption, and some are still waiting for their lots.':
    'Los postores se están reconectando tras una interrupción, y algunos aún esperan sus lotes.',
  'The server is too busy for some bids, and bidders need time to send them again.':
    'El servidor está demasiado ocupado para algunas pujas, y los postores necesitan tiempo para reenviarlas.',
  'There was an interruption, so everybody gets a little more time to bid.':
    'Hubo una interrupción, así que todos tienen un poco más de tiempo para pujar.',
  'The bidders have lost their connections, and lots stay open until one is back. If nobody is back within ten minutes, timed lots move to a later day.':
    'Los postores han perdido la conexión, y los lotes siguen abiertos hasta que vuelva alguno. Si nadie vuelve en diez minutos, los lotes con hora de cierre pasan a otro día.',
  'Most of the bidders who lost their connections are still missing. Lots wait only a short while, and then close without them. If bidders cannot open the site, pause the sale.':
    'Aún falta la mayoría de los postores que perdieron la conexión. Los lotes esperan poco tiempo, y luego cierran sin ellos. Si los postores no pueden abrir el sitio, pausa el remate.',
  'The sale’s pages warn bidders that bids may be missing.':
    'Las páginas del remate avisan a los postores de que pueden faltar pujas.',
  'Take down the warning': 'Quitar el aviso',
  'Take down the warning only if no bids are missing, or if you have entered the known results. You cannot put it back.':
    'Quita el aviso solo si no faltan pujas, o si ya has anotado los resultados conocidos. No podrás volver a ponerlo.',
  'Bidders no longer see the warning.': 'Los postores ya no ven el aviso.',
  'Pause, extend or close the sale': 'Pausar, prorrogar o cerrar el remate',
  'As usual where the sale is held': 'El habitual en el lugar de la venta',
}
