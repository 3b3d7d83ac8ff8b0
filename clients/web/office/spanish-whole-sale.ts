/** The Spanish texts for correcting a sale's times and rates. */
export const spanish: Readonly<Record<string, string>> = {
  'Someone else has just changed this sale. Check its times before you try again.':
    'Otra persona acaba de cambiar este remate. Revisa sus horarios antes de intentarlo de nuevo.',
  'Bidding is paused. Each lot keeps the time that it had left.':
    'Las pujas están en pausa. Cada lote conserva el tiempo que le quedaba.',
  'Extend everything': 'Prolongar todo',
  'Extend the lots': 'Prolongar los lotes',
  'Close now': 'Cerrar ahora',
  'Undo the close': 'Deshacer el cierre',
  'Reopen the lots': 'Reabrir los lotes',
  'Enter a whole number of minutes.': 'Escribe un número entero de minutos.',
  'The lots have just closed. Use “Undo the close”.': 'Los lotes acaban de cerrar. Usa «Deshacer el cierre».',
  'Lots extended: {0}.': 'Lotes prolongados: {0}.',
  'Minutes to add': 'Minutos adicionales',
  'Lots to extend: {0}. The first will close: {1}.': 'Lotes por prolongar: {0}. El primero cerrará: {1}.',
  'Bidders see the new time immediately. To take an extension back, use “Change the date” soon.':
    'Los postores ven la nueva hora de inmediato. Para deshacer una prórroga, usa pronto «Cambiar la fecha».',
  'Lots reopened: {0}.': 'Lotes reabiertos: {0}.',
  'These lots stay closed: {0}.': 'Estos lotes siguen cerrados: {0}.',
  'No lot closed in that time.': 'Ningún lote cerró en ese plazo.',
  'Lots that closed in the last (minutes)': 'Lotes cerrados en los últimos (minutos)',
  'Minutes of bidding': 'Minutos para pujar',
  'A lot that was due to close later keeps that time.':
    'Un lote que iba a cerrar más tarde conserva esa hora.',
  'A lot stays closed if it is paid for, was bought outright, is sealed or Dutch, or would put its leader over their limit.':
    'Un lote sigue cerrado si está pagado, se compró directamente, es a sobre cerrado u holandés, o si quien va ganando superaría su límite.',
  'Call off this sale': 'Cancelar este remate',
  'Call this sale off? Lots to withdraw: {0}. Their bids will no longer count, and you can only reopen them one by one.':
    '¿Cancelar este remate? Lotes por retirar: {0}. Sus pujas dejarán de contar y solo podrás reabrirlos uno por uno.',
  'Lots that were already sold stay sold.': 'Los lotes ya vendidos siguen vendidos.',
  'Withdraw the lots': 'Retirar los lotes',
  'The sale is called off.': 'El remate está cancelado.',
  'Called the sale off': 'Canceló el remate',
  'These lots could not be withdrawn: {0}.': 'No se pudieron retirar estos lotes: {0}.',
  'Sealed and Dutch lots cannot be reopened.':
    'Los lotes a sobre cerrado y los holandeses no se pueden reabrir.',
  'Enter the buyer’s paddle at the desk.': 'Indica la paleta del comprador en el estrado.',
  'Withdraw any that have not opened.': 'Retira los que no se hayan abierto.',
  '“Reopen” on its page brings it back.': 'Puedes recuperarlo con «Reabrir» en su página.',
  'Premium, fee and tax': 'Comisión, cargo e impuesto',
  'You cannot take that back.': 'No podrás deshacerlo.',
  'Fee per lot': 'Cargo por lote',
  'After a bid, the close can be postponed, or go back to an earlier date that it had. To end early, use “Close now”.':
    'Tras una puja, el cierre se puede aplazar, o volver a una fecha anterior que ya tuvo. Para terminar antes, usa «Cerrar ahora».',
  'Lots already sold are recalculated, and their invoices are replaced and sent again. Payments carry over. A higher premium or fee applies only to new bids; the tax applies to all.':
    'Se recalculan los lotes ya vendidos, y sus facturas se sustituyen y se envían de nuevo. Los pagos se conservan. Una comisión o un cargo mayor solo se aplica a las pujas nuevas; el impuesto se aplica a todas.',
  'A buyer who accepts an open offer pays no more than it said. To charge the new rates, withdraw the offer and make it again.':
    'Quien acepte una oferta abierta no paga más de lo que esta indicaba. Para cobrar las nuevas tarifas, retira la oferta y vuelve a hacerla.',
  'A change applies to new paddles. Existing paddles and bids stay valid.':
    'El cambio se aplica a las paletas nuevas. Las paletas y pujas existentes siguen siendo válidas.',
  'The lots open again with their bids, and unpaid invoices for them are cancelled.':
    'Los lotes se reabren con sus pujas y se anulan sus facturas sin pagar.',
  'To tell every guest, use “Announce”.': 'Para avisar a todos, usa «Anunciar».',
}
