/** Spanish for the demo's tour. */
export const spanish: Readonly<Record<string, string>> = {
  'A rival outbids you, and the inbox shows it.': 'Un rival te supera y lo ves en el buzón.',
  Demo: 'Demo',
  'Be the': 'Sé el',
  'Be the auctioneer': 'Sé el subastador',
  'Be the organiser': 'Sé el organizador',
  'Bid on a gala prize.': 'Puja en la gala.',
  'Bid on a lot, and your first e-mail arrives here.': 'Puja por un lote y tu primer correo llegará aquí.',
  'Bid on any lot.': 'Puja por cualquier lote.',
  'Buy and sell silver with play money.': 'Compra y vende plata con dinero ficticio.',
  'Download today’s sales or trades.': 'Descarga las ventas o las operaciones de hoy.',
  'Follow a sold lot through payment, packing and delivery.':
    'Sigue el pago, el embalaje y la entrega de un lote vendido.',
  'Go on as a bidder': 'Seguir como postor',
  Inbox: 'Buzón',
  'Is that you? Open the link that your terminal shows. If it has expired, the command below it prints a new one.':
    '¿Eres tú? Abre el enlace que muestra tu terminal. Si ha caducado, el comando que aparece debajo genera otro.',
  'Make an announcement,': 'Publica un anuncio',
  'More of the tour': 'Más del recorrido',
  'Nothing is really sold.': 'Nada se vende de verdad.',
  'Open a lot,': 'Abre un lote,',
  Organiser: 'Organizador',
  'Press Bidder': 'Pulsa Postor',
  'The e-mail that bidders would get. None of it leaves this computer.':
    'El correo que recibirían los postores. Nada sale de este equipo.',
  'The exchange': 'El mercado',
  'The inbox may be out of date.': 'Puede que el buzón no esté al día.',
  'The office and the desk are for the person who started this demo.':
    'La oficina y la mesa son para quien inició esta demostración.',
  'The other bidders are simulated.': 'Los demás postores son simulados.',
  'To {0}': 'Para {0}',
  'Tour of the demo': 'Recorrido por la demostración',
  'watch the bids come in, and sell it.': 'mira cómo llegan las pujas y véndelo.',
  'then extend the bidding.': 'y prolonga las pujas.',
  'to begin the tour.': 'para empezar el recorrido.',
}
