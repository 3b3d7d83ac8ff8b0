/** The Spanish texts of a lot's page. */
export const spanish: Readonly<Record<string, string>> = {
  'Any sealed or absentee bid placed before this change no longer counts.':
    'Las pujas en sobre cerrado o por anticipado hechas antes de este cambio ya no cuentan.',
  'Lower my maximum': 'Bajar mi máximo',
  'Lower it': 'Bajarlo',
  'New maximum': 'Nuevo máximo',
  'You have lowered your maximum on this lot, and cannot lower it again.':
    'Ya has bajado tu máximo en este lote y no puedes volver a bajarlo.',
  'This lot is about to close, so your maximum can no longer be lowered.':
    'Este lote está a punto de cerrar, así que ya no puedes bajar tu máximo.',
  'Enter at least {0}, and less than {1}.': 'Escribe al menos {0} y menos de {1}.',
  'Your maximum is now {0}.': 'Tu máximo es ahora {0}.',
  'Your maximum is {0}. Your current bid of {1} stands.':
    'Tu máximo es {0}. Tu puja actual de {1} se mantiene.',
  'You can do this once for each lot. Staff will see that you did, but not the amounts.':
    'Puedes hacerlo una vez por lote. El personal verá que lo has hecho, pero no los importes.',
  'Closes {0}': 'Cierra: {0}',
  'Bidding terms': 'Reglas de la puja',
  'Buy-now price': 'Precio de compra inmediata',
  'Conditions of sale': 'Condiciones de venta',
  'Changes to the conditions': 'Cambios en las condiciones',
  'Conditions changed: {0}': 'Cambio de condiciones: {0}',
  Corrections: 'Correcciones',
  'Description or pictures': 'Descripción o fotos',
  'No conditions were stated.': 'No se indicaron condiciones.',
  'Opening or closing time': 'Hora de apertura o de cierre',
  'Read the conditions': 'Leer las condiciones',
  'The conditions of sale changed after you bid.': 'Las condiciones de venta cambiaron después de tu puja.',
  'There was no description.': 'No había descripción.',
  'This lot was corrected after you bid.': 'Este lote se corrigió después de tu puja.',
  'We keep bidding for you up to your maximum, unless you withdraw the unused part. Your bid of {0} stands either way.':
    'Seguimos pujando por ti hasta tu máximo, salvo que retires la parte no utilizada. Tu puja de {0} sigue en pie en ambos casos.',
  'What it said before': 'Qué decía antes',
  'Withdraw the unused part': 'Retirar la parte no utilizada',
  'You may withdraw your bid.': 'Puedes retirar tu puja.',
  'Your bid no longer counts. Please bid again if you are still interested.':
    'Tu puja ya no cuenta. Vuelve a pujar si te sigue interesando.',
  'Correction notice': 'Aviso de corrección',
  'Bid another amount': 'Pujar otro importe',
  'Change to {0}': 'Cambiar a {0}',
  'Outbid at': 'Te han superado',
  'You have already bid {0}. Replace that bid with {1}?':
    'Ya has pujado {0}. ¿Quieres sustituir esa puja por {1}?',
  'You lead at': 'Vas ganando con',
  'Your maximum bid': 'Tu puja máxima',
  'automatic bid': 'puja automática',
  'changed their limit': 'cambió su límite',
  'How bidding works': 'Cómo funciona la puja',
  'Next lot': 'Lote siguiente',
  'Previous lot': 'Lote anterior',
  'The auctioneer opens this lot and brings the hammer down': 'El subastador abre este lote y lo adjudica',
  'Your bid of {0} on “{1}” is placed when you finish this step.':
    'Tu puja de {0} por «{1}» se envía al terminar este paso.',
  'Room bidder': 'Postor en sala',
  'Telephone bidder': 'Postor por teléfono',
}
