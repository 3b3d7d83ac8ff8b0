/** The Spanish texts of a buyer's interests and their matches. */
export const spanish: Readonly<Record<string, string>> = {
  'New for your interests': 'Novedades según tus intereses',
  'No auction matches yet. New ones will appear here.':
    'Aún no coincide ninguna subasta. Las nuevas aparecerán aquí.',
  'Stop alerts of matching auctions': 'Dejar de recibir avisos de subastas que coincidan',
  'One alert for each sale, and at most one a day for single items.':
    'Un aviso por cada venta, y como máximo uno al día para los artículos sueltos.',
  'Matches appear only on this page. Save your interests to get alerts too.':
    'Las coincidencias solo aparecen en esta página. Guarda tus intereses para recibir también avisos.',
  'Notice of matching auctions': 'Aviso de subastas que coinciden',
}
