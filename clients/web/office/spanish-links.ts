/** Spanish for linking people. */
export const spanish: Readonly<Record<string, string>> = {
  'An earlier bidder has this paddle number, so the two are linked and share a bill.':
    'Un postor anterior tiene este número de paleta, así que quedan vinculados y comparten la cuenta.',
  'Both now use paddle {0}.': 'Ahora ambos usan la paleta {0}.',
  'Both will use paddle {0}.': 'Ambos usarán la paleta {0}.',
  'Choose two different people.': 'Elige a dos personas distintas.',
  'Link them': 'Vincular',
  'Link two people': 'Vincular a dos personas',
  'Linked two people': 'Vinculó a dos personas',
  'Undid a link': 'Deshizo un vínculo',
  'Repriced a lot after a link': 'Recalculó un lote por un vínculo',
  'One new invoice replaces their unpaid invoices.': 'Una factura nueva sustituye a sus facturas sin pagar.',
  'Person who joins': 'Persona que se suma',
  'Purchases and gifts that move to the shared bill: {0}.':
    'Compras y donaciones que pasan a la cuenta común: {0}.',
  'Shares the paddle and bill of': 'Comparte la paleta y la cuenta de',
  'They have bid against each other, so the price may fall on these lots: {0}.':
    'Han pujado entre sí, así que el precio puede bajar en estos lotes: {0}.',
  'They keep their own phones, share one paddle and one bill, and never bid each other up. Each sees the other’s bids, so ask both. You can undo this.':
    'Cada cual sigue con su teléfono, comparten paleta y cuenta, y nunca pujan entre sí. Cada cual ve las pujas del otro, así que pregunta a ambos. Puedes deshacerlo.',
  'This person gets back their own paddle, bids and unpaid charges. Prices rise again on open lots where the two had competed. An invoice with any payment or a collected lot is not split: its lots, payments and balance stay with the holder of the paddle, whoever bid or paid. To split it, undo its payments first.':
    'Esta persona recupera su paleta, sus pujas y sus cargos sin pagar. El precio vuelve a subir en los lotes abiertos en que compitieron. Una factura con algún pago o un lote recogido no se divide: sus lotes, sus pagos y su saldo se quedan con el titular de la paleta, sin importar quién pujó o pagó. Para dividirla, deshaga antes sus pagos.',
  'These lots have a payment, so they stay addressed to {0}, whoever won them: {1}.':
    'Estos lotes tienen algún pago, así que siguen a nombre de {0}, sin importar quién los ganó: {1}.',
  'Undo the link': 'Deshacer el vínculo',
  'Unlink…': 'Desvincular…',
  'You share your paddle, bill and maximum bids with {0}.':
    'Compartes tu paleta, tu cuenta y tus pujas máximas con {0}.',
  'You cannot link your own record. Ask another member of staff.':
    'No puedes vincular tu propia ficha. Pídeselo a otra persona del equipo.',
  'One of these accounts is in use. Ask a manager of the sale.':
    'Una de estas cuentas está en uso. Consulta a un responsable del remate.',
  'Shared paddle': 'Paleta compartida',
  'Ask an operator to link these two, because each would see any hidden bids of the other.':
    'Pide a un operador que los vincule, porque cada cual vería las pujas ocultas del otro.',
}
