/** The Spanish texts of the home page. */
export const spanish: Readonly<Record<string, string>> = {
  'All markets': 'Todos los mercados',
  'All sales and results': 'Todos los remates y resultados',
  'All {0} lots': 'Los {0} lotes',
  'Bid in advance': 'Puja por adelantado',
  'Closes at {0}': 'Cierra a las {0}',
  'Closes from {0}': 'Cierra desde las {0}',
  'Date to be announced': 'Fecha por anunciar',
  'Follow the sale': 'Seguir el remate',
  'Lots are closing now': 'Los lotes ya están cerrando',
  'Order books': 'Libros de órdenes',
  'See all': 'Ver todo',
  'Watch and bid': 'Ver y pujar',
}
