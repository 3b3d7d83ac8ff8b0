/** The Spanish texts for copied and practice sales, moved lots and second ones. */
export const spanish: Readonly<Record<string, string>> = {
  'Practice sale: its lots are not really sold.': 'Remate de prueba: sus lotes no se venden de verdad.',
  'A second one is available': 'Hay una segunda unidad disponible',
  'Practice draft': 'Borrador de prueba',
  Practice: 'Prueba',
  'Hidden from lists': 'Oculto en las listas',
  'Second one': 'Segunda unidad',
  'Created the sale as a copy': 'Creó el remate como copia',
  'Hid the sale': 'Ocultó el remate',
  'Listed the sale again': 'Volvió a mostrar el remate',
  'Moved a lot to another sale': 'Pasó un lote a otro remate',
  'Returned a lot to its owner': 'Devolvió un lote a su dueño',
  'Brought a lot back': 'Recuperó un lote',
  'Enter a whole number up to {0}.': 'Escribe un número entero de hasta {0}.',
  'Lower estimates by (%)': 'Bajar las estimaciones un (%)',
  'Opening bids fall too. An estimate in words stays as it is.':
    'También bajan los precios de salida. Una estimación en palabras no cambia.',
  'Lower the reserves too': 'Bajar también las reservas',
  'Number the lots from': 'Numerar los lotes desde',
  'Otherwise each lot keeps its number if that is free.':
    'Si no, cada lote conserva su número si está libre.',
  'Lots left out: {0}. Lot {1}: {2}.': 'Lotes omitidos: {0}. Lote {1}: {2}.',
  'The sale is hidden from the public lists. Its links and invoices still work.':
    'El remate ya no aparece en las listas públicas. Sus enlaces y facturas siguen funcionando.',
  'The sale is in the public lists again.': 'El remate vuelve a aparecer en las listas públicas.',
  'Delete this practice sale? The real sale stays as it is.':
    '¿Eliminar este remate de prueba? El remate real no cambia.',
  'Copy this sale': 'Copiar este remate',
  Rehearse: 'Ensayar',
  'List this sale again': 'Volver a mostrar este remate',
  'Hide this sale': 'Ocultar este remate',
  'Delete this practice sale': 'Eliminar este remate de prueba',
  'Practice: {0}': 'Prueba: {0}',
  'Choose a time that has not passed.': 'Elige una hora que no haya pasado.',
  'Create the practice sale': 'Crear el remate de prueba',
  'Create the copy': 'Crear la copia',
  'A practice sale has the same lots without their reserves, and copies of the guests. Only people with its link find it. It mails only staff, takes no cards, and counts in no accounts. Publish it to begin.':
    'Un remate de prueba tiene los mismos lotes, sin sus reservas, y copias de los invitados. Solo lo encuentra quien tiene su enlace. Solo envía correos al personal, no acepta tarjetas y no entra en la contabilidad. Publícalo para empezar.',
  'The copy is a draft with the same settings and staff.':
    'La copia es un borrador con los mismos ajustes y personal.',
  'The copy is a draft with the same settings, staff and appeals.':
    'La copia es un borrador con los mismos ajustes, personal y colectas.',
  'Leave it empty to close in an hour.': 'Déjalo vacío para cerrar dentro de una hora.',
  'All other times move with it.': 'Los demás horarios se desplazan igual.',
  'Lots to take along': 'Lotes que se incluyen',
  'Unsold lots move, so this sale can no longer sell them. Any open offer of one is withdrawn. Deleting the draft brings them back.':
    'Los lotes sin vender se trasladan, así que este remate ya no puede venderlos. Sus ofertas pendientes se retiran. Si eliminas el borrador, vuelven.',
  'Keep approved bidders and their paddle numbers':
    'Conservar los postores aprobados y sus números de paleta',
  'Bring back': 'Recuperar',
  'Bring all back': 'Recuperar todos',
  'Move all {0} to another sale': 'Pasar los {0} a otro remate',
  Move: 'Trasladar',
  'Return all {0} to their owners': 'Devolver los {0} a sus dueños',
  'Return to owner': 'Devolver al dueño',
  'Move to another sale': 'Pasar a otro remate',
  'Choose the sale that gets the lots.': 'Elige el remate que recibe los lotes.',
  'Lots moved: {0}.': 'Lotes trasladados: {0}.',
  'There is no other sale in this currency. Use “Copy this sale” to start one with the unsold lots.':
    'No hay otro remate en esta moneda. Usa «Copiar este remate» para crear uno con los lotes sin vender.',
  'Move the lots': 'Trasladar los lotes',
  'The lots keep their pictures and private fields, and this sale can no longer sell them. Any open offer of one is withdrawn. A published sale shows them immediately.':
    'Los lotes conservan sus fotos y campos privados, y este remate ya no puede venderlos. Sus ofertas pendientes se retiran. Un remate publicado los muestra de inmediato.',
  'Move to': 'Trasladar a',
  'A moved lot is taken out of the other sale, and changes made to it there are lost.':
    'Un lote trasladado se quita del otro remate, y se pierden los cambios hechos allí.',
  'Moved and returned lots': 'Lotes trasladados y devueltos',
  'Went to': 'Destino',
  'Its owner': 'Su dueño',
  'Another sale': 'Otro remate',
  'Sell a second one': 'Vender una segunda unidad',
  'Sell a second one of lot {0}': 'Vender una segunda unidad del lote {0}',
  'These lots would raise the most if you had a second one for the underbidder.':
    'Estos lotes recaudarían más si tuvieras una segunda unidad para el siguiente postor.',
  'No sold lot has an underbidder.': 'Ningún lote vendido tiene otro postor.',
  'Would raise': 'Recaudaría',
  'Sold a second one to {0} for {1}.': 'Segunda unidad vendida a {0} por {1}.',
  'The first one sold for {0}. The underbidder and their highest bid are filled in.':
    'La primera se vendió por {0}. Ya figuran el siguiente postor y su puja más alta.',
  'No underbidder is known. Enter the buyer and the price.':
    'No se conoce otro postor. Escribe el comprador y el precio.',
  'Take the rates from': 'Tomar las tarifas de',
  'A practice sale has no reserves, so the copied lots will have none. To keep them, copy the real sale instead.':
    'Un remate de práctica no tiene reservas, así que los lotes copiados no las tendrán. Para conservarlas, copia el remate real.',
  'Consignors are real records, so a practice sale cannot add one.':
    'Los consignantes son registros reales, así que un remate de práctica no puede añadir ninguno.',
  'The new sale gets its currency, rates and conditions.':
    'El nuevo remate recibe su moneda, tarifas y condiciones.',
}
