/** The Spanish texts of a sale's page. */
export const spanish: Readonly<Record<string, string>> = {
  'After an interruption, closing has moved to {0}.': 'Tras una interrupción, el cierre pasa al {0}.',
  'This time may still change.': 'Esta hora aún puede cambiar.',
  'Bids and results from {0} to {1} may be missing. Please check yours, and tell us if you had won a lot.':
    'Pueden faltar pujas y resultados entre el {0} y el {1}. Revisa los tuyos, y avísanos si habías ganado un lote.',
  '{0} left': 'Quedan {0}',
  'Bidding closes': 'Cierre de las pujas',
  'Closing next': 'El próximo en cerrar',
  Continue: 'Continuar',
  'Every open lot has a bid.': 'Todos los lotes abiertos tienen alguna puja.',
  'First lot closes': 'Cierre del primer lote',
  Give: 'Donar',
  'I accept the conditions of sale': 'Acepto las condiciones de venta',
  'If it has not been published, it will appear here by itself. Otherwise, please check the address.':
    'Si aún no se ha publicado, aparecerá aquí automáticamente. Si no es así, revisa la dirección.',
  'Manage this sale': 'Gestionar este remate',
  'Please accept the conditions of sale to continue.': 'Acepta las condiciones de venta para continuar.',
  'Read more': 'Leer más',
  'Silent auction': 'Subasta silenciosa',
  'The conditions of sale have just changed. Please read them again.':
    'Las condiciones de venta acaban de cambiar. Vuelve a leerlas.',
  'This is a preview of a draft. Only staff can see it, and nobody can bid until the sale is published.':
    'Esta es la vista previa de un borrador. Solo la ve el personal, y nadie puede pujar hasta que se publique el remate.',
  'This sale is not available yet': 'Este remate aún no está disponible',
  'You won lot {0}': 'Ganaste el lote {0}',
  'Live now': 'En vivo',
  'Latest bids': 'Últimas pujas',
  Room: 'Sala',
  Telephone: 'Teléfono',
  'Coming up': 'Próximos lotes',
  'This is the last lot.': 'Este es el último lote.',
  '1 lot to go': 'Queda 1 lote',
  '{0} lots to go': 'Quedan {0} lotes',
  'Your lot {0} is next': 'Tu lote {0} es el siguiente',
  'Your lot {0} is {1} lots away': 'Faltan {1} lotes para tu lote {0}',
  'One moment, please': 'Un momento, por favor',
}
