/** Spanish for customers' accounts. */
export const spanish: Readonly<Record<string, string>> = {
  'Set-off': 'Compensación',
  'Debts from other sales could not be checked.': 'No se han podido comprobar las deudas de otros remates.',
  'A debt of {0} was written off.': 'Se dio por incobrable una deuda de {0}.',
  'Their credit will pay {0} of that.': 'Su saldo a favor pagará {0} de esa cantidad.',
  'Owes money from another sale.': 'Debe dinero de otro remate.',
  'Also owes {0} on their account.': 'También debe {0} en su cuenta.',
  'Open account': 'Abrir la cuenta',
  'Not overdue': 'Sin vencer',
  '1–30 days': '1–30 días',
  '31–60 days': '31–60 días',
  '61–90 days': '61–90 días',
  'Over 90 days': 'Más de 90 días',
  Balances: 'Saldos',
  'Find a customer': 'Buscar un cliente',
  Debtors: 'Deudores',
  Debts: 'Deudas',
  'No customers to show.': 'No hay clientes que mostrar.',
  'Owes you': 'Te debe',
  'You owe': 'Debes',
  'Single items without an invoice': 'Artículos sueltos sin factura',
  'These may have been paid for elsewhere, so they are in no balance. Opening an item issues its invoice.':
    'Pueden haberse pagado por otra vía, así que no figuran en ningún saldo. Al abrir un artículo se emite su factura.',
  Item: 'Artículo',
  'Only the latest items are listed.': 'Solo se muestran los artículos más recientes.',
  'Customers in credit': 'Clientes con saldo a favor',
  'Statement of account': 'Extracto de cuenta',
  'This shows only the sales in which you handle money.':
    'Solo se muestran los remates en los que gestionas dinero.',
  'A payment or set-off is still being entered, so these figures will change.':
    'Aún se está registrando un pago o una compensación, por lo que estas cifras cambiarán.',
  'No bill or statement is open.': 'No hay cuentas ni liquidaciones pendientes.',
  'Set off {0}': 'Compensar {0}',
  'This uses what you owe the customer to pay their oldest debts. They will then owe {0}, and you will owe {1}.':
    'Lo que debes al cliente pagará sus deudas más antiguas. Después te deberá {0} y tú le deberás {1}.',
  'Balance in {0}': 'Saldo en {0}',
  'Due date': 'Vencimiento',
  'Days overdue': 'Días de retraso',
  'Enter a payment': 'Anotar un pago',
  'The oldest debts are paid first.': 'Se pagan primero las deudas más antiguas.',
  'Credit note': 'Nota de crédito',
  'Any extra that you keep first pays invoices that were written off.':
    'El excedente que conserves paga primero las facturas dadas por incobrables.',
  Undone: 'Anulado',
  'Net proceeds': 'Importe neto',
  'Change to proceeds': 'Ajuste del importe neto',
  'Payment for this consignor’s lots could not be checked.':
    'No se ha podido comprobar el pago de los lotes de este consignante.',
  'This records money in this sale only. If the payment also covered other sales, enter all of it on the customer’s account instead.':
    'Esto solo registra dinero en este remate. Si el pago también cubría otros, anótalo completo en la cuenta del cliente.',
  Payout: 'Pago al consignante',
  Repayment: 'Devolución',
  'This takes back all {0}, in every sale that it reached.':
    'Se anula el importe completo de {0} en todos los remates a los que se aplicó.',
  'The bank returned it': 'El banco lo ha devuelto',
  'Approve anyway': 'Aprobar de todos modos',
  'Hand over anyway': 'Entregar de todos modos',
  'Record it anyway': 'Registrar de todos modos',
  'Cash payouts to consignors of {0} have been deducted.':
    'Se han descontado {0} pagados en efectivo a consignantes.',
  'Enter a number of days from 0 to 365.': 'Escribe un número de días entre 0 y 365.',
  'Days until an invoice is due': 'Días hasta el vencimiento de una factura',
}
